import t from 'tap'
import { gpuWork } from '../../src/jobs/held-job.ts'
import { GpuPool, type GpuWork } from '../../src/placement/gpu-pool.ts'
import { Placement } from '../../src/placement/placement.ts'
import { memberOf } from '../cluster/cluster-of.ts'
import { nodesWith, reportOf } from '../fixtures/gpus/gpu-report.ts'
import { workbenchJob } from '../fixtures/jobs/job.ts'
import { session } from '../fixtures/sessions/session.ts'
import { silent } from '../fixtures/silent-log.ts'
import { userLimits } from '../../src/placement/limits.ts'

const held = (node: string, gpus: number): GpuWork => ({ node, options: { gpus }, waits: false })
const waiting = (node: string, gpus: number): GpuWork => ({ ...held(node, gpus), waits: true })

function site(counts: Record<string, number>, work: GpuWork[] = [], open = Object.keys(counts)) {
  const pool = new GpuPool({
    nodes: () => nodesWith(counts),
    open: () => open,
    work: () => work,
    clusters: ['Local', null],
  })
  const placement = new Placement({
    members: () => open.map((name) => memberOf(name)),
    sessions: () => [],
    strategy: 'sessions',
    gpus: pool,
    log: silent,
  })
  const place = (gpus: number, mayWait = false) =>
    placement.place(
      { user: 'ada', seed: 's', work: { options: { gpus } }, mayWait },
      async (node) => {
        work.push({ ...held(node, gpus), waits: mayWait })
        return node
      },
    )
  return { pool, placement, place }
}

t.test('waiting jobs claim the unused GPUs in their order, if they fit', async (t) => {
  const work = [held('a', 1), waiting('a', 4), waiting('a', 2), waiting('a', 2), held('b', 3)]
  const { pool } = site({ a: 4, b: 2, c: 2, drained: 8 }, work, ['a', 'b', 'c'])
  t.strictSame(pool.rooms().get('a'), { total: 4, free: 1 })
  t.strictSame(pool.supply(), { total: 8, free: 1, mostFree: 1 })
})

t.test(
  'work is left to its plugin in other clusters, and if no node has so many GPUs',
  async (t) => {
    const { pool } = site({ a: 2 })
    const wanted = (cluster: string | null, gpus: number) =>
      pool.requiredGpus({ cluster, options: { gpus } })
    t.strictSame(
      [wanted(null, 2), wanted('Local', 1), wanted('Slurm', 1), wanted(null, 3)],
      [2, 1, 0, 0],
    )
  },
)

t.test('simultaneous sessions go where GPUs are free, and the rest is refused', async (t) => {
  const { place } = site({ a: 0, b: 1, c: 2 })
  const placed = await Promise.all([2, 1, 1].map((gpus) => place(gpus).catch(({ code }) => code)))
  t.strictSame(placed, ['c', 'b', 'GPUS_IN_USE'])
})

t.test('a job prefers free GPUs, then a node that has enough, and waits anywhere', async (t) => {
  const { place } = site({ a: 0, b: 2, c: 1 }, [held('b', 2)])
  t.strictSame([await place(1, true), await place(2, true)], ['c', 'b'])
  t.equal(await site({ a: 0, drained: 2 }, [], ['a']).place(1, true), 'a')
})

t.test(
  'a named node needs free GPUs too, and without open nodes GPUs are not the reason',
  async (t) => {
    const { placement } = site({ a: 1, b: 1 }, [held('a', 1)])
    const on = (node: string) =>
      placement.placeOn(node, async () => node, { work: { options: { gpus: 1 } } })
    await t.rejects(on('a'), {
      code: 'GPUS_IN_USE',
      message: /^The node a does not have 1 free GPU\./,
    })
    t.equal(await on('b'), 'b')
    await t.rejects(site({ a: 1 }, [], []).place(1), { code: 'NO_NODE' })
  },
)

t.test("ended sessions, and jobs that wait for their user's limit, claim no GPUs", async (t) => {
  const of = (gpus: number) => ({ options: { gpus }, createdAt: new Date(10 - gpus) })
  const work = gpuWork(
    [session({ ...of(1), state: 'Stopping' }), session({ ...of(2), state: 'Stopped' })],
    [
      workbenchJob({ ...of(3), submittedAt: new Date(), reason: 'Low on memory.' }),
      workbenchJob({ ...of(4), reason: 'The limit is reached.' }),
      workbenchJob({ ...of(5), reason: 'Waiting.', standsAside: true }),
      workbenchJob(of(6)),
    ],
  )
  t.strictSame(
    work.map(({ options, waits }) => `${options?.gpus} ${waits ? 'waits' : 'held'}`),
    ['1 held', '6 waits', '5 waits', '3 held'],
  )
})

t.test('a node that cannot read its GPUs has none free, but jobs may wait for them', async (t) => {
  const nodes = () => [{ name: 'a', gpus: reportOf([null], { readProblem: 'It failed.' }) }]
  const pool = new GpuPool({ nodes, open: () => ['a'], work: () => [], clusters: [null] })
  t.strictSame([pool.requiredGpus({ options: { gpus: 1 } }), pool.supply().free], [1, 0])
})

t.test("a user's total counts sessions and jobs", async (t) => {
  const work = [
    { ...held('a', 1), id: 's' },
    { ...waiting('a', 1), id: 'first' },
    { ...waiting('a', 1), id: 'second' },
  ]
  const pool = new GpuPool({
    nodes: () => nodesWith({ a: 4 }),
    open: () => ['a'],
    work: () => work.map((each) => ({ ...each, user: 'ada' })),
    clusters: [null],
    totalOf: async (user) => userLimits({ ada: { total_gpus: 2 } }, user, []).totalGpus,
  })
  t.strictSame([[...(await pool.targets()).keys()], pool.supply().free], [['first'], 2])
  await t.rejects(pool.requireTotal('ada', { options: { gpus: 2 } }), /may have 2 GPUs together/)
  await t.resolves(pool.requireTotal('ada', { id: 's', options: { gpus: 2 } }))
  await t.resolves(pool.requireTotal('bob', { options: { gpus: 3 } }))
})
