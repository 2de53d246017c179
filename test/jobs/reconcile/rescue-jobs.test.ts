import t from 'tap'
import { AtelierError } from '../../../src/errors.ts'
import { RescueJobs } from '../../../src/jobs/reconcile/rescue-jobs.ts'
import { RunningJobs } from '../../../src/jobs/running-jobs.ts'
import type { WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import { workbenchJob } from '../../fixtures/jobs/job.ts'
import { MemoryJobStore } from '../../fixtures/jobs/memory-job-store.ts'
import { logFields } from '../../fixtures/log-fields.ts'

const RUNNING = { submittedAt: new Date(0), state: 'Running' } as const

/** Returns a cluster with one job on the lost node n9, unless `changes` names another node. */
function clusterWith(changes: Partial<WorkbenchJob>, behind: readonly string[] = []) {
  const job = workbenchJob({ node: 'n9', ...changes })
  const store = new MemoryJobStore([job])
  const unfinished = new RunningJobs()
  unfinished.apply([job])
  const rows = new Map([
    ['n1', { lostAt: null }],
    ['n9', { lostAt: new Date() }],
  ])
  const nodes = {
    reads: 0,
    get: (name: string) => rows.get(name),
    readAll: async () => void nodes.reads++,
  }
  const { log, logged } = logFields()
  const task = new RescueJobs({
    store,
    gate: { behind: async () => behind },
    unfinished,
    nodes,
    placement: { place: ({ last }, put) => put(last === job.node ? 'n1' : job.node) },
    externalClusters: { shared: ['hpc'], isShared: (name) => name === 'hpc' },
    log,
  })
  /** Runs the task, and returns the job as this node knows it then. */
  const rescue = async () => {
    await task.run()
    const { state, node } = unfinished.get(job.id) ?? {}
    return `${state} on ${node}`
  }
  return { store, rows, nodes, logged, rescue }
}

t.test('a job of a lost node moves only if it cannot have started', async (t) => {
  const cases: readonly (readonly [string, Partial<WorkbenchJob>, string, string[]?])[] = [
    ['waiting', {}, 'Pending on n1'],
    ['waiting on a removed node', { node: 'gone' }, 'Pending on n1'],
    ['waiting while another node is behind', {}, 'Pending on n1', ['n1']],
    ['waiting, but the database may have lost its submission', {}, 'Lost on n9', ['n9']],
    ['handed over', { submittedAt: new Date(0) }, 'Lost on n9'],
    ['running', RUNNING, 'Lost on n9'],
    ['running on a removed node', { ...RUNNING, node: 'gone' }, 'Lost on gone'],
  ]
  for (const [what, job, result, behind] of cases) {
    const { store, logged, rescue } = clusterWith(job, behind)
    const moves = t.capture(store, 'move', store.move.bind(store))
    t.equal(await rescue(), result, what)
    const node = job.node ?? 'n9'
    const moved = [1, [{ job: 'job-1', from: node, to: 'n1' }], []]
    const wanted = result.startsWith('Lost') ? [0, [], [{ node, jobs: 1 }]] : moved
    t.strictSame([moves().length, logged.info, logged.warn], wanted, what)
  }
})

t.test('other jobs stay as they are, without a request to the database', async (t) => {
  for (const [job, result] of [
    [{ ...RUNNING, node: 'n1' }, 'Running on n1'],
    [{ ...RUNNING, state: 'Lost' }, 'Lost on n9'],
    [{ cluster: 'hpc' }, 'Pending on n9'],
  ] as const) {
    const { nodes, rescue } = clusterWith(job)
    t.strictSame([await rescue(), nodes.reads], [result, 0])
  }
})

t.test('a node that has just returned keeps its jobs', async (t) => {
  const { rows, nodes, rescue } = clusterWith({})
  nodes.readAll = async () => void rows.set('n9', { lostAt: null })
  t.equal(await rescue(), 'Pending on n9')
})

t.test('a job waits if no node accepts it, or if another node has changed its row', async (t) => {
  const { store, logged, rescue } = clusterWith({})
  store.closed.add('n1')
  t.equal(await rescue(), 'Pending on n9')
  store.move = async () => undefined
  t.equal(await rescue(), 'Pending on n9')
  t.strictSame(logged.info, [])
  store.move = () => Promise.reject(new AtelierError('DATABASE_UNAVAILABLE'))
  await t.rejects(rescue(), { code: 'DATABASE_UNAVAILABLE' })
})
