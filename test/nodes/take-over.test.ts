import t from 'tap'
import type { Member } from '../../cluster/index.ts'
import { RunningJobs } from '../../src/jobs/running-jobs.ts'
import type { NodeRow } from '../../src/nodes/cluster-node.ts'
import { TakeOver } from '../../src/nodes/take-over.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import type { TakenShare } from '../../src/sessions/session-store.ts'
import { workbenchJob } from '../fixtures/jobs/job.ts'
import { session } from '../fixtures/sessions/session.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'

/** The shares that node `n1` asks for, with these draining nodes beside it and the lost node `n9`. */
async function sharesOf(drained: readonly string[]): Promise<readonly TakenShare[]> {
  const sessionCache = new SessionCache()
  const work = { node: 'n9', cluster: 'hpc' }
  sessionCache.apply([
    session({ ...work, id: 'a' }),
    session({ ...work, id: 'b', state: 'Active' }),
    session({ ...work, id: 'c', state: 'Stopped' }),
    session({ ...work, id: 'd', cluster: null }),
    session({ ...work, id: 'e', node: 'n2' }),
  ])
  const unfinished = new RunningJobs()
  unfinished.apply([
    workbenchJob({ ...work, id: 'f' }),
    workbenchJob({ ...work, id: 'g', cluster: 'Local' }),
  ])
  const shares: TakenShare[] = []
  const take = async (share: TakenShare) => {
    shares.push(share)
    return []
  }
  const lost = { lostAt: new Date() } as NodeRow
  const members = ['n1', 'n2'].map((name) => {
    return { name, state: 'alive', meta: { draining: drained.includes(name) } } as Member
  })
  const task = new TakeOver({
    node: 'n1',
    nodes: {
      get: (name) => (name === 'n9' ? lost : ({ lostAt: null } as NodeRow)),
      readAll: async () => undefined,
    },
    membership: { members: () => members },
    clusters: { shared: ['hpc'], isShared: (name) => name === 'hpc' },
    sessions: { takeOver: take },
    jobs: { takeOver: take },
    sessionCache,
    unfinished,
    log: silent,
  })
  await task.activate()
  return shares
}

t.test('the nodes share the sessions and jobs on external clusters of a lost node', async (t) => {
  const share = { from: 'n9', to: 'n1', most: 2 }
  t.match(await sharesOf([]), strictly([share, { ...share, clusters: ['hpc'] }]))
})

t.test('a draining node takes part only if no other node can', async (t) => {
  t.strictSame(await sharesOf(['n1']), [])
  t.match(await sharesOf(['n2']), strictly([{ most: 3 }, { most: 3 }]))
  t.match(await sharesOf(['n1', 'n2']), strictly([{ most: 3 }, { most: 3 }]))
})
