import t from 'tap'
import type { JobChanges } from '../../../src/jobs/job-store.ts'
import { JOB_KINDS, JOB_STATES, type WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { PostgresNodeStore } from '../../../src/database/stores/nodes/node-store.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { newJob } from '../../fixtures/jobs/job.ts'
import { strictly } from '../../fixtures/strictly.ts'

const db = await sharedDatabase(t)
const store = new PostgresJobStore({ database: db })
const nodes = new PostgresNodeStore({ database: db })

async function node(name: string): Promise<void> {
  await nodes.register({
    name,
    installation: name,
    bootId: 'boot',
    url: 'http://localhost:1',
    gossipAddress: null,
    version: '1',
    lease: 60_000,
  })
}

async function loseNode(name: string): Promise<void> {
  await db.query('update atelier.nodes set lost_at = now() where name = $1', [name])
}

t.test('stores a new job unchanged, in the state Pending', async (t) => {
  const wanted = newJob({
    id: 'new',
    name: 'Fit "it"',
    args: ['--n', '3', 'ü\n'],
    environment: { SECRET: 'x', EMPTY: '' },
    workingDirectory: '/tmp',
    python: '/opt/python',
    r: '/opt/R',
    cluster: 'Slurm',
    profile: 'large',
    limits: { cpus: 1.5, memoryBytes: 2 ** 40, processes: null, openFiles: null, nice: 3 },
    webhook: 'https://example.com/hook',
    session: 's1',
    schedule: 'nightly',
    tick: new Date('2026-01-02T03:04:05Z'),
  })
  const job = await store.insert(wanted)
  t.match(
    job,
    strictly({
      ...wanted,
      desired: 'running',
      state: 'Pending',
      reason: null,
      epoch: 1,
      version: 1,
      submittedAt: null,
      jobId: null,
      outputBytes: null,
    }),
  )
  t.same(job.stateAt.getTime() - job.createdAt.getTime() < 1, true)
  t.same(await store.get('new'), job)
  t.same(await store.some(['new', 'unknown']), [job])
  t.equal(await store.get('unknown'), undefined)
  await t.rejects(store.insert(newJob({ id: 'new' })), { code: '23505' })
  await t.rejects(
    store.insert({ ...wanted, id: 'again' }),
    { code: '23505' },
    'each scheduled time has one job',
  )
})

t.test('stores every kind and state, and updates every changeable column', async (t) => {
  for (const kind of JOB_KINDS) {
    t.equal((await store.insert(newJob({ id: `kind-${kind}`, kind }))).kind, kind)
  }
  let job = await store.insert(newJob({ id: 'changes' }))
  for (const state of JOB_STATES) {
    job = (await store.update('changes', job.version, { state })) ?? job
    t.equal(job.state, state)
  }
  const changes: Required<Omit<JobChanges, 'standsAside' | 'lacks'>> = {
    isStoppedByLimit: true,
    warnings: ['Another kernel.'],
    tasks: [{ index: 1, state: 'Finished', exitCode: 0, reason: null }],
    desired: 'killed',
    isStoppedByOwner: true,
    clusterJobId: '4711',
    state: 'Killed',
    reason: 'why\0',
    submittedAt: new Date(1),
    jobId: 'L1',
    host: 'h',
    exitCode: 137,
    startedAt: new Date(2),
    endedAt: new Date(3),
    cpuSeconds: 1.25,
    peakMemoryBytes: 2 ** 41,
    isPeakExact: true,
    outputBytes: 2 ** 42,
    outputRemovedAt: new Date(4),
  }
  const changed = await store.update('changes', job.version, changes)
  t.match(changed, strictly({ ...changes, reason: 'why\uFFFD', version: job.version + 1 }))
  t.equal(
    await store.update('changes', job.version, { reason: null }),
    undefined,
    'rejects an update of an old version',
  )
})

t.test('concurrent requests with the same key submit one job per user', async (t) => {
  const once = { key: 'k', fingerprint: 'f' }
  const attempts = Array.from({ length: 8 }, (_, at) =>
    store.insertOnce(newJob({ id: `once-${at}`, user: 'kim' }), once, 1),
  )
  const made = (await Promise.all(attempts)).filter((job) => job !== undefined)
  t.equal(made.length, 1)
  t.same(await store.submittedWith('kim', 'k'), { job: made[0], fingerprint: 'f' })
  t.equal(await store.submittedWith('ann', 'k'), undefined)
  await db.query(`update atelier.jobs set created_at = now() - interval '25 hours' where id = $1`, [
    made[0]?.id,
  ])
  t.equal(await store.submittedWith('kim', 'k'), undefined, 'the key expires after a day')
  t.match(await store.insertOnce(newJob({ id: 'later', user: 'kim' }), once), { id: 'later' })
})

t.test('concurrent submissions cannot exceed the job limit', async (t) => {
  const attempts = Array.from({ length: 12 }, (_, at) =>
    store.insert(newJob({ id: `most-${at}`, user: 'max' }), 5).then(
      () => 'in',
      (error: { code?: string }) => error.code,
    ),
  )
  const outcomes = await Promise.all(attempts)
  t.equal(outcomes.filter((each) => each === 'in').length, 5)
  t.equal(outcomes.filter((each) => each === 'LIMIT_REACHED').length, 7)
  const [one] = await store.list({ user: 'max', limit: 1 })
  await store.update(one?.id ?? '', 1, { state: 'Canceled' })
  await store.insert(newJob({ id: 'most-again', user: 'max' }), 5)
  await t.rejects(store.insert(newJob({ id: 'none', user: 'zoe' }), 0), {
    code: 'LIMIT_REACHED',
    message: 'Your administrator does not allow you any jobs.',
  })
})

t.test('hands a job over once, and only if its version has not changed', async (t) => {
  await store.insert(newJob({ id: 'hand', user: 'hal' }))
  const attempts = Array.from({ length: 6 }, () => store.handOver('hand', 1, null))
  const handed = (await Promise.all(attempts)).filter((each) => each !== undefined)
  t.equal(handed.length, 1)
  t.match(handed[0], { version: 2, submittedAt: Date, state: 'Pending' })
  t.equal(await store.handOver('hand', 2, null), undefined, 'the job is already handed over')
  await store.insert(newJob({ id: 'stopped', user: 'hal' }))
  await store.update('stopped', 1, { desired: 'stopped', state: 'Canceled' })
  t.equal(await store.handOver('stopped', 2, null), undefined)
})

t.test("the limits count an array's tasks that have not ended", async (t) => {
  const files = { input: '', output: '', error: '', append: false }
  const chosen = { name: 'a', workingDirectory: null, profile: null, options: null }
  const applied = { chosen, files, sbatch: [], environment: {}, digest: '' }
  const batch = { directives: [], applied: { ...applied, array: { tasks: 4, atOnce: 2 } } }
  const insert = (id: string, more = {}) => store.insert(newJob({ id, user: 'ari', ...more }), 6)
  await insert('before')
  await insert('array', { batch })
  await t.rejects(insert('second', { batch }), { message: /each of these 4 tasks counts/ })
  await insert('after')
  await t.rejects(insert('seventh'), { code: 'LIMIT_REACHED' })
  await store.handOver('before', 1, 2)
  t.equal(await store.handOver('array', 1, 2), 'waits', 'its tasks need two places')
  t.match(await store.handOver('array', 1, 3), { version: 2 })
  t.equal(await store.handOver('after', 1, 3), 'waits')
  const ended = { state: 'Finished', exitCode: 0, reason: null } as const
  await store.update('array', 2, { tasks: [1, 2, 3].map((index) => ({ index, ...ended })) })
  t.match(await store.handOver('after', 1, 3), { version: 2 })
})

t.test('concurrent hand-overs cannot exceed the limit of running jobs', async (t) => {
  for (let at = 0; at < 8; at++) await store.insert(newJob({ id: `turn-${at}`, user: 'uma' }))
  const turns = await Promise.all(
    Array.from({ length: 8 }, (_, at) => store.handOver(`turn-${at}`, 1, 3)),
  )
  t.equal(turns.filter((turn) => turn === 'waits').length, 5)
})

t.test('a lost job keeps its place in the limit, because it may still run', async (t) => {
  for (const id of ['w1', 'w2']) await store.insert(newJob({ id, user: 'wu' }))
  await store.handOver('w1', 1, 1)
  await store.update('w1', 2, { state: 'Lost' })
  t.equal(await store.handOver('w2', 1, 1), 'waits')
  await store.update('w1', 3, { state: 'Finished' })
  t.match(await store.handOver('w2', 1, 1), { id: 'w2', version: 2 })
})

t.test('a node takes a waiting job with its hand-over, unless that node drains', async (t) => {
  for (const name of ['full', 'empty']) await node(name)
  await store.insert(newJob({ id: 'taken', node: 'full' }))
  await store.update('taken', 1, { lacks: 'room' })
  await nodes.setDraining('empty', true)
  t.equal(await store.handOver('taken', 2, null, 'empty'), undefined)
  await nodes.setDraining('empty', false)
  t.match(await store.handOver('taken', 2, null, 'empty'), {
    node: 'empty',
    epoch: 2,
    lacks: undefined,
  })
})

t.test(
  'an end and its retry are written together, once, and only the last attempt calls the webhook',
  async (t) => {
    const request = { user: 'rex', retries: 1, webhook: 'https://example.org' }
    const first = await store.insert(newJob({ id: 'try-1', ...request }))
    const retry = newJob({
      id: 'try-2',
      ...request,
      attempt: 2,
      firstJob: 'try-1',
      notBefore: new Date(5),
    })
    const failure = { state: 'Finished', exitCode: 1 } as const
    t.match(
      await store.endAndRetry(first, failure, retry),
      strictly([
        { ...retry, state: 'Pending' },
        { ...failure, retryJob: 'try-2' },
      ]),
    )
    t.strictSame(await store.endAndRetry(first, failure, { ...retry, id: 'try-3' }), [])
    await store.update('try-2', 1, failure)
    t.strictSame(
      await db.query(`select job from atelier.webhook_deliveries where user_name = 'rex'`),
      [{ job: 'try-2' }],
    )
  },
)

t.test('a job can move to another node only before it is handed over', async (t) => {
  await node('m1')
  await node('m2')
  await store.insert(newJob({ id: 'move', node: 'm1' }))
  t.match(await store.move('move', 1, 'm2'), { node: 'm2', epoch: 2, version: 2 })
  t.equal(await store.move('move', 1, 'm1'), undefined)
  await nodes.setDraining('m1', true)
  await t.rejects(store.move('move', 2, 'm1'), { code: 'NO_NODE' })
  await t.rejects(store.insert(newJob({ id: 'closed', node: 'm1' })), { code: 'NO_NODE' })
  const [moved, handed] = await Promise.all([
    store.move('move', 2, 'm2'),
    store.handOver('move', 2, null),
  ])
  t.equal([moved, handed].filter((each) => each !== undefined).length, 1)
  const now = await store.get('move')
  if (now?.submittedAt === null) await store.handOver('move', now.version, null)
  const after = await store.get('move')
  t.equal(
    await store.move('move', after?.version ?? 0, 'm2'),
    undefined,
    'a job that is handed over cannot move',
  )
})

t.test('if a node is lost, only its jobs that were handed over are lost', async (t) => {
  await node('lost')
  const states = {
    pending: 'Pending',
    running: 'Running',
    suspended: 'Suspended',
    done: 'Finished',
  } as const
  for (const [id, state] of Object.entries(states)) {
    await store.insert(newJob({ id: `lose-${id}`, node: 'lost' }))
    await store.handOver(`lose-${id}`, 1, null)
    await store.update(`lose-${id}`, 2, { state })
  }
  await store.insert(newJob({ id: 'lose-waiting', node: 'lost' }))
  await store.update('lose-suspended', 3, { desired: 'stopped' })
  t.same(await store.lose('lost'), [], 'the node is not marked as lost')
  await loseNode('lost')
  const lost = await store.lose('lost')
  t.same(Object.fromEntries(lost.map(({ id, state }) => [id, state])), {
    'lose-pending': 'Lost',
    'lose-running': 'Lost',
    'lose-suspended': 'Killed',
  })
  t.ok(lost.find(({ state }) => state === 'Killed')?.endedAt)
  t.same(await store.lose('lost'), [])
  t.equal((await store.get('lose-waiting'))?.state, 'Pending')
})

t.test('another node takes over the jobs on external clusters of a lost node', async (t) => {
  await node('away')
  const clusters = ['hpc']
  for (const id of ['far-1', 'far-2', 'far-3']) {
    await store.insert(newJob({ id, node: 'away', cluster: 'hpc' }))
  }
  await store.insert(newJob({ id: 'near', node: 'away', cluster: 'Local' }))
  await store.handOver('far-1', 1, null)
  await store.handOver('near', 1, null)
  await store.update('far-3', 1, { state: 'Canceled' })
  const share = { from: 'away', to: 'taker', most: 10, clusters }
  t.same(await store.takeOver(share), [], 'the node is not marked as lost')
  await loseNode('away')
  t.match(await store.lose('away', clusters), strictly([{ id: 'near', state: 'Lost' }]))
  t.match(
    await store.takeOver(share),
    strictly([
      { id: 'far-1', node: 'taker', state: 'Pending', epoch: 1 },
      { id: 'far-2', node: 'taker', state: 'Pending', epoch: 1 },
    ]),
  )
})

t.test('lists the jobs that have not ended, oldest first', async (t) => {
  const ids = ['live-1', 'live-2', 'live-3', 'live-4']
  for (const id of ids) await store.insert(newJob({ id, node: 'home' }))
  await store.update('live-2', 1, { state: 'Failed' })
  await store.update('live-3', 1, { state: 'Lost' })
  t.same(
    (await store.unfinished('home')).map(({ id }) => id),
    ['live-1', 'live-3', 'live-4'],
  )
  const all = await store.unfinished()
  t.ok(all.length > 3 && all.some(({ node: at }) => at !== 'home'))
})

t.test('filters the list of jobs', async (t) => {
  const made: WorkbenchJob[] = []
  for (let at = 0; at < 7; at++) {
    const id = `list-${at}`
    const job = await store.insert(
      newJob({
        id,
        user: 'lis',
        name: `Name ${at}`,
        script: `/home/lis/Fit_${at}.sh`,
        cluster: at % 2 === 0 ? 'Slurm' : null,
        node: at < 3 ? 'l1' : 'l2',
        schedule: at === 6 ? 'weekly' : null,
      }),
    )
    made.push(job)
  }
  await store.update('list-1', 1, { state: 'Finished' })
  await store.update('list-2', 1, { state: 'Failed' })
  const ids = async (query: Partial<Parameters<typeof store.list>[0]>) =>
    (await store.list({ user: 'lis', limit: 100, ...query })).map(({ id }) => id.slice(5)).join('')
  t.equal(await ids({}), '6543210')
  t.equal(await ids({ limit: 2 }), '65')
  const [, after] = await store.list({ user: 'lis', limit: 2 })
  t.equal(await ids({ after }), '43210')
  t.equal(await ids({ states: ['Finished', 'Failed'] }), '21')
  await store.update('list-3', 1, { state: 'Finished', exitCode: 1 })
  await store.update('list-4', 1, {
    state: 'Finished',
    exitCode: 143,
    desired: 'stopped',
    isStoppedByOwner: true,
  })
  await store.update('list-0', 1, { state: 'Killed' })
  await store.update('list-1', 2, { state: 'Finished', exitCode: 143, desired: 'stopped' })
  t.equal(await ids({ failed: true }), '3210', 'no success, and not stopped by the owner')
  t.equal(await ids({ outcomes: ['Finished', 'Stopped'] }), '41')
  t.equal(await ids({ failed: false, states: ['Finished'] }), '4')
  t.equal(await ids({ cluster: 'Slurm' }), '6420')
  t.equal(await ids({ node: 'l1' }), '210')
  t.equal(await ids({ schedule: 'weekly' }), '6')
  t.equal(await ids({ text: 'fit_3' }), '3')
  t.equal(await ids({ text: 'NAME 4' }), '4')
  t.equal(await ids({ text: 'LIST-5' }), '5')
  await store.update('list-6', 1, { clusterJobId: '4711' })
  t.equal(await ids({ text: '4711' }), '6')
  t.equal(await ids({ text: '%' }), '', '% is not a wildcard')
  t.equal(
    await ids({ createdFrom: made[5]?.createdAt, states: ['Pending'], node: 'l2' }).then((all) =>
      all.includes('65'),
    ),
    true,
  )
  t.equal(await ids({ createdBefore: made[1]?.createdAt }), '0')
  t.equal((await store.list({ user: 'nobody', limit: 1 })).length, 0)
  t.ok(
    (await store.list({ limit: 100 })).some(({ user }) => user !== 'lis'),
    'without a user filter, lists the jobs of all users',
  )
})

t.test('pages do not overlap, even if jobs have the same creation time', async (t) => {
  const at = new Date('2026-02-01T00:00:00.123Z')
  for (const id of ['same-a', 'same-b', 'same-c']) {
    await store.insert(newJob({ id, user: 'sam' }))
    await db.query('update atelier.jobs set created_at = $2 where id = $1', [id, at])
  }
  const first = await store.list({ user: 'sam', limit: 2 })
  const rest = await store.list({ user: 'sam', limit: 2, after: first[1] })
  t.same(
    [...first, ...rest].map(({ id }) => id),
    ['same-c', 'same-b', 'same-a'],
  )
})
