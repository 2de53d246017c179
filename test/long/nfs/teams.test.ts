import t from 'tap'
import { runInNfsGuest } from '../../fixtures/nfs/guest.ts'

t.test('team folders on NFS 4.2 with root squash', async (t) => {
  t.equal(await runInNfsGuest(t, new URL('teams-in-guest.ts', import.meta.url)), 0)
})

t.test('members have their roles in the real IDEs, a shell and a job', async (t) => {
  t.equal(await runInNfsGuest(t, new URL('teams-in-ides.ts', import.meta.url)), 0)
})
