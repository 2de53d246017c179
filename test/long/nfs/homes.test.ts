import t from 'tap'
import { runInNfsGuest } from '../../fixtures/nfs/guest.ts'

t.test('homes and job output on real NFS, whose server stops under use', async (t) => {
  t.equal(await runInNfsGuest(t, new URL('in-guest.ts', import.meta.url)), 0)
})
