import t from 'tap'
import { runInNfsGuest } from '../../fixtures/nfs/guest.ts'

t.test('new accounts get their homes on NFS with root squash', async (t) => {
  t.equal(await runInNfsGuest(t, new URL('new-homes-in-guest.ts', import.meta.url)), 0)
})
