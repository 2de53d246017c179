import t from 'tap'
import type { Member } from '../../cluster/index.ts'
import { RunningJobs } from '../../src/jobs/running-jobs.ts'
import type { WorkbenchJob } from '../../src/jobs/workbench-job.ts'
import type { NodeRow } from '../../src/nodes/cluster-node.ts'
import { TakeOver } from '../../src/nodes/take-over.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import type { TakenShare } from '../../src/sessions/session-store.ts'
import type { Session } from '../../src/sessions/session.ts'
import { workbenchJob } from '../fixtures/jobs/job.ts'
import { logFields } from '../fixtures/log-fields.ts'
import { session } from '../fixtures/sessions/session.ts'
import { strictly } from '../fixtures/strictly.ts'

const LEFT = { node: 'n9', cluster: 'hpc' }
const SESSIONS = [session({ ...LEFT, id: 'a' }), session({ ...LEFT, id: 'b', state: 'Active' })]
const JOBS = [workbenchJob({ ...LEFT, id: 'c' })]

interface Situation {
  readonly sessions?: readonly Session[]
  readonly jobs?: readonly WorkbenchJob[]
  readonly drained?: readonly string[]
  /** True if n9 has returned, which only the database knows. */
  readonly isBack?: boolean
  /** True if n2 has taken everything first. */
  readonly isLate?: boolean
}

/** Runs the task on n1, beside n2 and the lost node n9. Other nodes are removed. */
async function takeOver({ sessions = SESSIONS, jobs = JOBS, drained = [], ...more }: Situation) {
  const sessionCache = new SessionCache()
  sessionCache.apply(sessions)
  const unfinished = new RunningJobs()
  unfinished.apply(jobs)
  const shares: TakenShare[] = []
  const taking =
    <Row extends Session | WorkbenchJob>(rows: readonly Row[]) =>
    async (share: TakenShare) => {
      shares.push(share)
      const left = more.isLate ? [] : rows.filter(({ node }) => node === share.from)
      return left.slice(0, share.most).map((row) => ({ ...row, node: share.to, version: 2 }))
    }
  let reads = 0
  const get = (name: string) => {
    const isLost = name === 'n9' && !(more.isBack && reads > 0)
    return name.startsWith('n') ? ({ lostAt: isLost ? new Date() : null } as NodeRow) : undefined
  }
  const members = ['n1', 'n2'].map((name) => {
    return { name, state: 'alive', meta: { draining: drained.includes(name) } } as Member
  })
  const { log, logged } = logFields()
  await new TakeOver({
    node: 'n1',
    nodes: { get, readAll: async () => void reads++ },
    membership: { members: () => members },
    clusters: { shared: ['hpc'], isShared: (name) => name === 'hpc' },
    sessions: { takeOver: taking(sessions) },
    jobs: { takeOver: taking(jobs) },
    sessionCache,
    unfinished,
    log,
  }).run()
  const own = [...sessionCache.all(), ...unfinished.all()].filter(({ node }) => node === 'n1')
  return { shares, reads, info: logged.info, own: own.map(({ id }) => id) }
}

t.test('the nodes share the sessions and jobs on external clusters of a lost node', async (t) => {
  const { shares, own, info } = await takeOver({})
  const share = { from: 'n9', to: 'n1', most: 2 }
  t.strictSame(shares, [share, { ...share, clusters: ['hpc'] }])
  t.strictSame(own, ['a', 'b', 'c'])
  t.strictSame(info, [{ from: 'n9', sessions: 2, jobs: 1 }])
})

t.test('each lost or removed node is shared on its own', async (t) => {
  const sessions = [...SESSIONS, session({ ...LEFT, id: 'd', node: 'removed' })]
  const { own, info } = await takeOver({
    sessions,
    jobs: [workbenchJob({ ...LEFT, id: 'c', node: 'removed' })],
  })
  t.strictSame(own, ['a', 'd', 'c'])
  t.strictSame(info, [
    { from: 'n9', sessions: 1, jobs: 0 },
    { from: 'removed', sessions: 1, jobs: 1 },
  ])
})

t.test('other sessions and jobs stay, without a request to the database', async (t) => {
  const sessions = [
    session({ ...LEFT, id: 'a', state: 'Stopped' }),
    session({ ...LEFT, id: 'b', cluster: null }),
    session({ ...LEFT, id: 'c', node: 'n2' }),
  ]
  const jobs = [workbenchJob({ ...LEFT, cluster: 'Local' })]
  t.strictSame(await takeOver({ sessions, jobs }), { shares: [], reads: 0, info: [], own: [] })
})

t.test('takes nothing from a node that has returned, or after a faster node', async (t) => {
  t.strictSame((await takeOver({ isBack: true })).shares, [])
  t.match(await takeOver({ isLate: true }), strictly({ own: [], info: [] }))
})

t.test('a draining node takes part only if no other node can', async (t) => {
  const sharesOf = async (...drained: string[]) => (await takeOver({ drained })).shares
  t.strictSame(await sharesOf('n1'), [])
  t.match(await sharesOf('n2'), strictly([{ most: 3 }, { most: 3 }]))
  t.match(await sharesOf('n1', 'n2'), strictly([{ most: 3 }, { most: 3 }]))
})
