import t from 'tap'
import {
  deathIsNoticed,
  suspicionRunsOut,
  halvesHeal,
  lossKillsNobody,
  standingStillIsNoDeath,
  viewsBecomeEqual,
} from '../../cluster/stories.ts'
import { fuzzed, KINDS } from '../../cluster/fuzzed.ts'

t.test('all members detect a failed member, in small and large clusters', (t) =>
  deathIsNoticed(t, [2, 3, 10, 30]),
)

t.test('a suspicion expires on all members even if the members that raised it die', (t) =>
  suspicionRunsOut(t, [1, 2, 3, 4]),
)

t.test('both halves of a split cluster keep working and merge again automatically', (t) =>
  halvesHeal(
    t,
    [
      [2, 1],
      [6, 2],
      [10, 3],
    ],
    300_000,
  ),
)

t.test('false failures at 20 % packet loss are short, and all views agree afterwards', (t) =>
  lossKillsNobody(t, [1, 2, 3]),
)

t.test('a member that pauses for 4 s is not marked as failed', (t) =>
  standingStillIsNoDeath(t, [
    [2, 1],
    [3, 2],
    [10, 3],
  ]),
)

t.test('the views of all live members become equal after any network failure', (t) =>
  viewsBecomeEqual(t, [10, 11, 12, 13]),
)

for (const kind of KINDS) {
  t.test(`30,000 ${kind}: no member crashes or disappears`, (t) => fuzzed(t, kind, 30_000))
}
