import t from 'tap'
import { requireLeader, requireNoFollower } from '../../../src/jobs/schedules/following.ts'

const OWN = [
  { id: 'a', name: 'fetch' },
  { id: 'b', name: 'clean', follows: 'a' },
  { id: 'c', name: 'report', follows: 'b' },
]

t.test('a schedule follows only one of its user, and in no circle', async (t) => {
  t.doesNotThrow(() => requireLeader('c', 'a', OWN))
  t.throws(() => requireLeader('c', 'other', OWN), /no schedule with the id other/)
  for (const leader of ['a', 'c']) t.throws(() => requireLeader('a', leader, OWN), /circle/)
})

t.test('a schedule stays while another follows it', async (t) => {
  t.throws(() => requireNoFollower('b', OWN), /“report” runs after this one/)
  t.doesNotThrow(() => requireNoFollower('c', OWN))
})
