import t from 'tap'
import type { Examined } from '../../../src/monitoring/doctor/examine.ts'
import { type AbsentNode, judgedNodes } from '../../../src/monitoring/doctor/peers/nodes.ts'
import { reportText } from '../../../src/monitoring/doctor/report.ts'
import { withoutConsequences } from '../../../src/monitoring/doctor/run-checks.ts'
import { SUITE } from '../../../src/monitoring/doctor/suite.ts'

const check = (name: string, result: Examined['result'], ...dependsOn: string[]): Examined => ({
  name,
  result,
  dependsOn,
  area: 'server',
  looksAt: name,
  says: 'Said.',
  milliseconds: 0,
})
const results = (...checks: Examined[]) => withoutConsequences(checks).map(({ result }) => result)
const absent = (changes: Partial<AbsentNode>): AbsentNode => ({
  name: 'n2',
  renewedAt: new Date(0),
  leftAt: null,
  answers: false,
  sessions: 0,
  ...changes,
})

t.test(
  'a failure that follows from another one names the first cause, and is no finding',
  async (t) => {
    const found = withoutConsequences([
      { ...check('ide', 'failed', 'socket'), mend: 'Start it yourself.' },
      check('socket', 'failed', 'name'),
      check('name', 'failed'),
    ])
    t.strictSame(
      found.map(({ result, says, mend }) => [result, says, mend]),
      [
        ['skipped', 'Fix the check "name" first.', undefined],
        ['skipped', 'Fix the check "name" first.', undefined],
        ['failed', 'Said.', undefined],
      ],
    )
  },
)

t.test('only the failure of a check that ran explains a failure', async (t) => {
  t.strictSame(results(check('a', 'failed', 'b'), check('b', 'warning')), ['failed', 'warning'])
  t.strictSame(results(check('a', 'failed', 'b')), ['failed'])
  t.strictSame(results(check('a', 'warning', 'b'), check('b', 'failed')), ['warning', 'failed'])
  t.strictSame(results(check('a', 'failed', 'b'), check('b', 'failed', 'a')), ['failed', 'failed'])
})

t.test('checks depend only on checks that exist', async (t) => {
  const unknown = SUITE.flatMap(({ dependsOn = [] }) => dependsOn).filter(
    (wanted) => !SUITE.some(({ name }) => name === wanted),
  )
  t.strictSame(unknown, [])
})

t.test('the report begins with a missing node, then other failures, then warnings', async (t) => {
  const text = reportText([
    check('fine', 'ok'),
    check('slow', 'warning'),
    check('disk', 'failed'),
    { ...check('nodes', 'failed'), area: 'cluster' },
  ])
  t.strictSame(text.split('\n'), [
    'Needs attention',
    '  ✘ nodes  Said.',
    '  ✘ disk   Said.',
    '  ! slow   Said.',
    '',
    'This server',
    '  ✔ fine   Said.',
    '',
    '4 checks: 1 ok, 2 failed, 1 warning.',
  ])
})

t.test('a node that is gone is a failure, unless it was shut down', async (t) => {
  t.match(judgedNodes(['n3'], [absent({ sessions: 2 })]), {
    result: 'failed',
    says: /^n2 does not respond, and was not shut down\..* its 2 sessions\.$/,
    mend: /node remove n2$/,
  })
  t.match(judgedNodes([], [absent({ answers: true })]), {
    result: 'failed',
    says: /^n2 answers, but has not reached the database/,
  })
  const leftAt = new Date(0)
  t.strictSame(judgedNodes(['n3'], [absent({ leftAt })]), {
    result: 'ok',
    says: 'Other nodes online: n3. Shut down: n2.',
  })
  t.equal(judgedNodes([], [absent({ leftAt, sessions: 1 })]).result, 'warning')
})
