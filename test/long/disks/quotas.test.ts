import t from 'tap'
import { runInNfsGuest } from '../../fixtures/nfs/guest.ts'

t.test('the quotas of a real kernel and of NFS, beside those of the command quota', async (t) => {
  t.equal(await runInNfsGuest(t, new URL('in-guest.ts', import.meta.url)), 0)
})
