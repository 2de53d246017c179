import { existsSync } from 'node:fs'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { NO_SERVER, turnSentence } from '../../../src/jobs/job-sentences.ts'
import type { TestNode } from '../../fixtures/cluster.ts'
import { nodeStates } from '../../fixtures/clients/cluster-view.ts'
import { jobCluster } from '../../fixtures/jobs/job-cluster.ts'
import { jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

const { cluster, one, two, scripts, at } = await jobCluster()
const user = at(one)
const other = at(two)
const nodeOf = ({ node }: Pick<JobJson, 'node'>): TestNode => (node === one.name ? one : two)
const drain = (node: string, verb = 'drain') =>
  user.request('POST', `/api/v1/nodes/${node}/${verb}`)

t.test('a job runs the largest text that a caller can send, and warns while it runs', async (t) => {
  const script = await scripts.write('sent.sh', 'exit 1')
  const text = `#SBATCH --time=5\nuntil [ -e ${script}.go ]; do sleep 0.2; done; exit 5\n`
  const textBase64 = btoa(text.padEnd(512 * 1024, '#'))
  const { id } = await submit(user, { script, textBase64 })
  const warnings = await until(async () => (await jobNow(other, id)).warnings)
  t.match(warnings.join(), /^The #SBATCH lines .* have no effect/)
  await scripts.release(script)
  t.strictSame((await untilJob(other, id, { exitCode: 5 })).warnings, warnings)
  await t.rejects(
    submit(user, { script, textBase64: btoa('#'.repeat(513 * 1024)) }),
    /400.*textBase64/,
  )
})

t.test('a job submitted to one node can be read from the other', async (t) => {
  const script = await scripts.write('fit.sh', 'echo "$SECRET" "$@" > $0.said; exit 3')
  const job = await submit(user, { script, environment: { SECRET: 'x y' }, args: ['--n', 'a b'] })
  t.match(
    job,
    strictly({ state: 'Pending', name: 'fit.sh', kind: 'shell', environmentNames: ['SECRET'] }),
  )
  t.notMatch(JSON.stringify(job), 'x y', 'the values of variables are not shown')
  const ended = await untilJob(other, job.id, { state: 'Finished' })
  t.match(
    ended,
    strictly({ exitCode: 3, reason: 'It ended with exit code 3.', args: ['--n', 'a b'] }),
  )
  t.ok(ended.startedAt && ended.endedAt)
  t.equal(await scripts.runs(script), 1)
  const list = '/api/v1/jobs?q=FIT&state=Finished'
  const { body } = await other.request<{ items: JobJson[] }>('GET', list)
  t.same(
    body.items.map(({ id }) => id),
    [job.id],
  )

  const again = await other.request<JobJson>('POST', `/api/v1/jobs/${job.id}/run-again`)
  t.equal(again.status, 201)
  t.not(again.body.id, job.id)
  await untilJob(user, again.body.id, { state: 'Finished', exitCode: 3 })
  t.equal(await scripts.runs(script), 2)
  t.equal(
    await scripts.output(script),
    'x y --n a b\n',
    'the new job has the same variables and arguments',
  )
})

t.test('a job with a time limit runs on a node', async (t) => {
  const script = await scripts.write('limited.sh', 'exit 0')
  const { id } = await submit(user, { script, options: { timeLimitSeconds: 3600 } })
  t.equal((await untilJob(user, id, { state: 'Finished' })).exitCode, 0)
})

t.test('a job that reaches its time limit gets SIGTERM, and counts as failed', async (t) => {
  const script = await scripts.write(
    'endless.sh',
    `trap 'touch "$0.saved"; exit 0' TERM; touch "$0.ready"; while :; do sleep 1; done`,
  )
  const { id } = await submit(user, { script, options: { timeLimitSeconds: 60 } })
  await untilJob(user, id, { state: 'Running' })
  await until(() => existsSync(`${script}.ready`))
  await cluster.db.query(
    `update atelier.jobs set started_at = now() - interval '57 s', version = version + 1 where id = $1`,
    [id],
  )
  t.match(await untilJob(user, id, { state: 'Killed' }), { reason: /time limit of 1 minute/ })
  t.ok(existsSync(`${script}.saved`))
  const failed = await user.request('GET', '/api/v1/jobs?failed=true')
  t.match(JSON.stringify(failed.body), id)
})

t.test('a repeated request with the same idempotency key creates one job', async (t) => {
  const script = await scripts.write('once.sh', 'exit 0')
  const send = (at: typeof user, body: object) =>
    at.fetch('/api/v1/jobs', {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': 'k1' },
      body: JSON.stringify(body),
    })
  const first = await send(user, { script })
  const second = await send(other, { script })
  t.same([first.status, second.status], [201, 201])
  t.equal(second.headers.get('idempotency-replayed'), 'true')
  const { id } = (await first.json()) as JobJson
  const replayed = (await second.json()) as JobJson
  t.equal(replayed.id, id)
  t.notMatch(JSON.stringify(replayed), '"k1"', 'the response does not show the key')
  t.equal((await send(user, { script, args: ['more'] })).status, 422)
  await untilJob(user, id, { state: 'Finished', exitCode: 0 })
  t.equal(await scripts.runs(script), 1)
})

t.test('invalid jobs are refused, and failed jobs have a reason', async (t) => {
  const refused: readonly (readonly [object, string])[] = [
    [{}, 'BAD_REQUEST'],
    [{ script: 'fit.sh' }, 'BAD_REQUEST'],
    [{ script: '/tmp/fit' }, 'BAD_REQUEST'],
    [{ script: '/nowhere/fit.sh' }, 'BAD_REQUEST'],
    [{ script: '/tmp/fit.sh', cluster: 'Nowhere' }, 'CLUSTER_UNKNOWN'],
    [{ script: '/tmp/fit.sh', profile: 'none' }, 'PROFILE_UNKNOWN'],
  ]
  for (const [body, code] of refused) {
    t.match((await user.request('POST', '/api/v1/jobs', body)).body, { error: { code } }, code)
  }
  const missing = await user.request('POST', '/api/v1/jobs', { script: '/nowhere/fit.sh' })
  t.match(missing.body, { error: { message: /^script: \/nowhere\/fit\.sh does not exist/ } })
  const script = await scripts.write('bad.sh', 'echo fine; echo "no column x" >&2; exit 2')
  const bad = await submit(user, { script })
  const ended = await untilJob(user, bad.id, { state: 'Finished' })
  t.match(ended, { exitCode: 2, reason: 'It ended with exit code 2: no column x' })
  const failed = async (path: string) => {
    const { body } = await user.request<{ items: { id: string }[] }>('GET', `/api/v1/${path}`)
    return body.items.some(({ id }) => id === bad.id)
  }
  t.ok(await failed('jobs?failed=true'))
  t.ok(await failed('history?state=Failed'))
  t.notOk(await failed('history?state=Finished'))
  for (const path of ['jobs/none', 'jobs/none/stop', 'jobs/none/run-again']) {
    const { body } = await user.request(path === 'jobs/none' ? 'GET' : 'POST', `/api/v1/${path}`)
    t.match(body, { error: { code: 'JOB_NOT_FOUND' } })
  }
})

t.test('jobs over the limit wait and start in order of submission', async (t) => {
  const files: string[] = []
  for (let at = 0; at < 5; at++) files.push(await scripts.held(`queue-${at}.sh`))
  const jobs: JobJson[] = []
  for (const [at, script] of files.entries()) {
    jobs.push(await submit(at % 2 === 0 ? user : other, { script }))
  }
  t.same(new Set(jobs.map(({ node }) => node)).size, 2, 'the jobs run on both nodes')
  const ids = jobs.map(({ id }) => id)
  for (const id of ids.slice(0, 2)) await untilJob(user, id, { state: 'Running' })
  for (const id of ids.slice(2)) {
    await untilJob(other, id, { state: 'Pending', reason: turnSentence(2) })
  }
  const refused = await user.request('POST', '/api/v1/jobs', { script: files[0] })
  t.match(refused, { status: 409, body: { error: { code: 'LIMIT_REACHED' } } })
  for (const [at, next] of [
    [1, 2],
    [0, 3],
    [2, 4],
  ] as const) {
    await scripts.release(files[at] ?? '')
    await untilJob(user, ids[at] ?? '', { state: 'Finished' })
    await untilJob(user, ids[next] ?? '', { state: 'Running', reason: null })
    const later = await Promise.all(ids.slice(next + 1).map((id) => jobNow(user, id)))
    for (const { state } of later) t.equal(state, 'Pending', 'later jobs are still pending')
  }
  for (const file of files) await scripts.release(file)
  for (const id of ids) await untilJob(user, id, { state: 'Finished', exitCode: 0 })
  for (const file of files) t.equal(await scripts.runs(file), 1)
})

t.test('a stop cancels a pending job and ends or kills a running job', async (t) => {
  const stop = (id: string, force = false) =>
    other.request<JobJson>('POST', `/api/v1/jobs/${id}/stop`, { force })
  const gentle = await submit(user, { script: await scripts.held('gentle.sh') })
  const deaf = await submit(user, {
    script: await scripts.write('deaf.sh', `trap '' TERM; while :; do sleep 0.1; done`),
  })
  const waiting = await submit(user, { script: await scripts.held('waiting.sh') })
  for (const { id } of [gentle, deaf]) await untilJob(user, id, { state: 'Running' })
  const canceled = await stop(waiting.id)
  t.match(canceled, { status: 202, body: { state: 'Canceled', desired: 'stopped' } })
  t.match(canceled.body.reason, 'Stopped by its owner.')
  await until(() => scripts.runs(`${scripts.directory}/deaf.sh`))
  t.match(await stop(gentle.id), { status: 202, body: { desired: 'stopped' } })
  const ended = await untilJob(user, gentle.id, { state: 'Finished' })
  t.match(ended, { exitCode: 143, reason: 'Stopped by its owner.' })
  await stop(deaf.id)
  t.match(await untilJob(user, deaf.id, { state: 'Killed' }), { exitCode: 137 })
  const forced = await submit(user, { script: await scripts.held('forced.sh') })
  await untilJob(user, forced.id, { state: 'Running' })
  t.match(await stop(forced.id, true), { status: 202, body: { desired: 'killed' } })
  await untilJob(user, forced.id, { state: 'Killed' })
  t.match((await stop(forced.id)).body, { state: 'Killed' }, 'a stop does not change an ended job')
  t.equal(await scripts.runs(`${scripts.directory}/waiting.sh`), 0)
})

t.test('a node streams the changes of jobs submitted to another node', async (t) => {
  const gone = new AbortController()
  const { body } = await other.fetch('/api/v1/events', { signal: gone.signal })
  const text = body?.pipeThrough(new TextDecoderStream())
  const told: JobJson[] = []
  const reading = (async () => {
    let rest = ''
    for await (const piece of text ?? []) {
      const parts = (rest + piece).split('\n\n')
      rest = parts.pop() ?? ''
      for (const part of parts) {
        const data = /^event: job\ndata: (.*)$/s.exec(part)?.[1]
        if (data !== undefined) told.push(JSON.parse(data) as JobJson)
      }
    }
  })().catch(() => undefined)
  const script = await scripts.held('told.sh')
  const { id } = await submit(user, { script })
  const seen = (state: string) => told.some((job) => job.id === id && job.state === state)
  await until(() => seen('Running'))
  await scripts.release(script)
  await until(() => seen('Finished'))
  gone.abort()
  await reading
  t.ok(told.every((job, at) => told.slice(0, at).every(({ version }) => version <= job.version)))
})

t.test('pending jobs move away from a drained node', async (t) => {
  const files: string[] = []
  for (let at = 0; at < 5; at++) files.push(await scripts.held(`drain-${at}.sh`))
  const jobs: JobJson[] = []
  for (const script of files) jobs.push(await submit(user, { script }))
  for (const { id } of jobs.slice(0, 2)) await untilJob(user, id, { state: 'Running' })
  await drain(two.name)
  for (const { id } of jobs.slice(2)) {
    await untilJob(user, id, { node: one.name, reason: turnSentence(2) })
  }
  for (const { id, node } of jobs.slice(0, 2))
    t.match(await jobNow(user, id), { state: 'Running', node })
  await drain(one.name)
  for (const { id } of jobs.slice(2)) await untilJob(user, id, { reason: NO_SERVER })
  t.match((await user.request('POST', '/api/v1/jobs', { script: files[0] })).body, {
    error: { code: /NO_NODE|LIMIT_REACHED/ },
  })
  for (const file of files) await scripts.release(file)
  for (const { id } of jobs.slice(0, 2)) await untilJob(user, id, { state: 'Finished' })
  for (const { id } of jobs.slice(2)) t.match(await jobNow(user, id), { state: 'Pending' })
  await drain(two.name, 'undrain')
  for (const { id } of jobs.slice(2)) {
    await untilJob(user, id, { state: 'Finished', node: two.name })
  }
  await drain(one.name, 'undrain')
  for (const file of files) t.equal(await scripts.runs(file), 1)
  const quick = await scripts.write('quick.sh', 'exit 0')
  await until(async () => {
    const { id, node } = await submit(user, { script: quick })
    await untilJob(user, id, { state: 'Finished' })
    return node === one.name
  })
})

t.test('running jobs of a lost node are marked as lost until the node is back', async (t) => {
  const files: string[] = []
  for (let at = 0; at < 4; at++) files.push(await scripts.held(`lost-${at}.sh`, at))
  const jobs: JobJson[] = []
  for (const script of files) jobs.push(await submit(user, { script }))
  const [first, second, ...waiting] = jobs
  if (first === undefined || second === undefined) throw new Error('expected four jobs')
  for (const { id } of [first, second]) await untilJob(user, id, { state: 'Running' })
  t.not(first.node, second.node)
  const victim = nodeOf(first)
  const survivor = victim === one ? two : one
  const by = at(survivor)
  await victim.kill()
  const lost = await untilJob(by, first.id, { state: 'Lost' })
  t.match(lost, { reason: /^The server node-\d is lost\./, reachable: false })
  for (const { id } of waiting) await untilJob(by, id, { node: survivor.name })
  t.match(await jobNow(by, second.id), { state: 'Running' })
  for (const file of files) await scripts.release(file)
  for (const { id } of [second, ...waiting]) await untilJob(by, id, { state: 'Finished' })
  t.match(await jobNow(by, first.id), { state: 'Lost' }, 'the result of the lost job is unknown')
  await victim.start()
  await until(async () => (await nodeStates(by))[victim.name] === 'alive')
  await untilJob(by, first.id, { state: 'Finished', exitCode: 0, reason: null })
  for (const file of files) t.equal(await scripts.runs(file), 1)
})

t.test('a lost job that was stopped ends when its server is back', async (t) => {
  const script = await scripts.held('stopped-lost.sh')
  const job = await submit(user, { script })
  const victim = nodeOf(job)
  const by = at(victim === one ? two : one)
  await untilJob(by, job.id, { state: 'Running' })
  await victim.kill()
  await untilJob(by, job.id, { state: 'Lost' })
  const { body } = await by.request<JobJson>('POST', `/api/v1/jobs/${job.id}/stop`)
  t.match(body, { state: 'Killed', reason: 'Stopped by its owner while its server was lost.' })
  await victim.start()
  const isEnded = async () => (await scripts.pids(script)).length === 0
  await until(isEnded)
})
