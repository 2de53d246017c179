import t from 'tap'
import type { NodeJson } from '../../../src/api/nodes/node-json.ts'
import { clusterProblems, type LauncherState } from '../../../src/web/admin/cluster-problems.ts'
import { clusterNode } from '../../browser/node-scenes.ts'

function problems(nodes: readonly NodeJson[], launcher: LauncherState = [], usedMemoryBytes = 89) {
  const capacity = [
    { node: 'n1', processors: 1, memoryBytes: 100, usedCpuPercent: 0, usedMemoryBytes },
  ]
  return clusterProblems({ nodes, capacity }, launcher, Date.now()).map(({ says }) => says)
}

t.test(
  'a drain, and a node that was shut down without sessions, need no administrator',
  async (t) => {
    const nodes = [
      clusterNode('n1'),
      clusterNode('n2', { draining: true }),
      clusterNode('n3', { state: 'offline', sessions: 0, listening: false }),
    ]
    t.strictSame(problems(nodes, [{ name: 'Local', state: 'Available', problem: null }]), [])
  },
)

t.test('missing nodes come first, and each cause is named once', async (t) => {
  const past = new Date(0).toISOString()
  const nodes = [
    clusterNode('n1', { self: true, draining: true, unreachable: ['n2'], clockAheadMs: -9000 }),
    clusterNode('n2', { draining: true, unreachable: ['n1'], leaseUntil: past, listening: false }),
    clusterNode('n3', { state: 'offline', sessions: 1 }),
    clusterNode('n4', { state: 'lost', sessions: 2, leaseUntil: past }),
    clusterNode('n5', { state: 'failed', sessions: 0 }),
  ]
  t.strictSame(
    problems(nodes, 'silent', 90).map((says) => says.replace(/ Last seen .*?\./, '')),
    [
      'n4 does not respond, and was not shut down. Users cannot reach its 2 sessions.',
      'n5 does not respond, and was not shut down.',
      'n3 was shut down. Users cannot reach its 1 session.',
      'The Launcher of n1 does not answer.',
      'All running nodes are drained, so no session can start.',
      'n1 and n2 cannot connect to each other.',
      "The clock of n1 differs from the database's by 9 s.",
      'n2 runs, but does not reach the database.',
      'Sessions and jobs use 90 of 100 B of the memory of n1.',
    ],
  )
})

t.test('GPUs that a node cannot read or deny need an administrator', async (t) => {
  const gpuProblems = [
    { node: 'n1', readProblem: 'It failed.', denyProblem: null },
    { node: 'n2', readProblem: null, denyProblem: 'EROFS' },
  ]
  const [read, deny] = clusterProblems({ nodes: [], capacity: [], gpuProblems }, [], 0)
  t.match(read?.says, /^n1 cannot read its GPUs.* It failed\.$/)
  t.match(deny?.says, /^The kernel of n2 cannot deny GPUs/)
})

t.test('an unhealthy node needs attention', async (t) => {
  const nodes = [clusterNode('a', { health: { state: 'unhealthy', reason: 'The disk is full.' } })]
  const [problem] = clusterProblems({ nodes, capacity: [] }, [], Date.now())
  t.equal(problem?.says, 'a is unhealthy. The disk is full.')
})
