import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { JobJson } from '../../src/api/jobs/job-json.ts'
import type { JobRecordJson } from '../../src/api/jobs/job-record.ts'
import type { ScheduleJson } from '../../src/api/jobs/schedule-json.ts'
import type { SweepJobJson, SweepJson } from '../../src/api/jobs/sweep-json.ts'
import { maxRequestOn } from '../../src/placement/room.ts'
import { serverMemory } from '../../src/system/linux/memory-shares.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { TestCli } from '../fixtures/cli.ts'
import { untilAllSeeAll } from '../fixtures/clients/cluster-view.ts'
import { startTestCluster, type TestNode } from '../fixtures/cluster.ts'
import { jobNow, JobScripts, submit, untilJob } from '../fixtures/jobs/jobs.ts'
import { until } from '../fixtures/until.ts'

const cluster = await startTestCluster(t, { nodes: 2, settings: { limits: { '*': { jobs: 3 } } } })
const one = cluster.nodes[0] as TestNode
const user = await cluster.signIn(one)
await untilAllSeeAll(user, cluster)
const scripts = await JobScripts.in(await dataDirectory(t))
const created = await user.request<{ token: string }>('POST', '/api/v1/tokens', {
  name: 'queue',
  scopes: ['read', 'jobs'],
  expiresInDays: 1,
})
const cli = new TestCli({
  environment: { ATELIER_TOKEN: created.body.token, ATELIER_ADDRESS: one.address },
})
const account = (await user.request<{ user: string }>('GET', '/api/v1/me')).body.user
const submitted = async (...words: string[]) =>
  (await cli.json<{ id: string }>('job', 'submit', ...words)).id
const reasonOf = (id: string, pattern: RegExp) =>
  until(async () => pattern.exec((await jobNow(user, id)).reason ?? '')?.input)
const showSweep = (name: string) =>
  cli.json<SweepJson & { jobs: SweepJobJson[] }>('job', 'show', name)
const linesOf = async (file: string) => (await readFile(file, 'utf8')).trim().split('\n')

t.test('a job waits for memory, and starts on the node that has it first', async (t) => {
  const memoryMib = maxRequestOn({ cpus: 1, memoryBytes: serverMemory() }, 20).memoryBytes / 2 ** 20
  const refused = await user.request('POST', '/api/v1/jobs', {
    script: await scripts.write('huge.sh', ''),
    options: { cpus: availableParallelism() + 1 },
  })
  t.match(refused, { status: 400, body: { error: { message: /no server has more than/ } } })
  const whole = async (name: string) =>
    submit(user, { script: await scripts.held(name), options: { memoryMib } })
  const running = []
  for (const name of ['a.sh', 'b.sh'])
    running.push(await untilJob(user, (await whole(name)).id, { state: 'Running' }))
  t.not(running[0]?.node, running[1]?.node)
  const third = await whole('c.sh')
  await reasonOf(third.id, /of memory/)
  t.match(
    (await jobNow(user, third.id)).waitsFor,
    /GiB of memory, which other jobs have. It is next.$/,
  )
  const elsewhere = running.find(({ node }) => node !== third.node) as JobJson
  await scripts.release(elsewhere.script ?? '')
  t.equal((await untilJob(user, third.id, { state: 'Running' })).node, elsewhere.node)
  for (const { script } of [...running, third]) await scripts.release(script ?? '')
  t.equal((await cli.run('job', 'wait', ...[...running, third].map(({ id }) => id))).code, 0)
})

t.test('a job above its request is the first that Linux kills', async (t) => {
  const script = join(scripts.directory, 'grow.py')
  await writeFile(
    script,
    `import time
score = lambda: int(open("/proc/self/oom_score_adj").read())
before, held = score(), b"x" * 300 * 2**20
while score() == before: time.sleep(0.1)
print(before < 1000, score())`,
  )
  t.equal((await cli.run('job', 'submit', '-f', script)).stdout, 'True 1000\n')
})

t.test('a step waits until the failed part of a sweep has been repeated', async (t) => {
  const fit = await scripts.write(
    'fit.sh',
    '[ "$1" != 0.5 ] || [ -e $0.fixed ] || exit 3; echo "$1 $SEED" >>$0.said',
  )
  const sweep = await submitted(
    fit,
    '--each',
    'alpha=0.1,0.5',
    '--each',
    'seed=1..2',
    '--env',
    'SEED={seed}',
  )
  const step = await submitted(
    await scripts.write('collect.sh', `sort ${fit}.said`),
    '--after',
    'fit',
  )
  t.match(await reasonOf(step, /did not succeed/), `2 jobs of the sweep fit.sh (${sweep})`)
  t.match(await cli.run('job', 'wait', 'fit'), {
    code: 1,
    stdout: /Failed {2}2 of 4 succeeded, 2 failed/,
  })
  t.equal(
    (await cli.run('job', 'list')).stdout.match(/^\w+ +fit.sh/gm)?.length,
    1,
    'a sweep is one row',
  )
  await writeFile(`${fit}.fixed`, '')
  t.equal((await cli.run('job', 'run-again', 'fit', '--failed')).code, 0)
  t.match(await cli.run('job', 'logs', '-f', step), {
    code: 0,
    stdout: '0.1 1\n0.1 2\n0.5 1\n0.5 2\n',
  })
  t.equal(await scripts.runs(fit), 6)
  const { jobs, counts } = await showSweep('fit')
  t.strictSame([counts.succeeded, jobs.at(-1)?.values], [4, { alpha: '0.5', seed: '2' }])
  t.match(await cli.run('job', 'run-again', 'fit', '--failed'), {
    code: 1,
    stderr: /No job of this sweep/,
  })
  t.notMatch((await cli.run('job', 'list', '--failed')).stdout, 'fit.sh')
})

t.test('a single job passes a sweep, which one command stops', async (t) => {
  const sweep = await submitted(
    await scripts.held('long.sh'),
    '--each',
    'n=1..500',
    '--cpus',
    String(availableParallelism()),
    '--retries',
    '1',
  )
  await until(async () => (await showSweep(sweep)).counts.running === 2)
  t.match(await cli.run('job', 'submit', '-f', await scripts.write('quick.sh', 'echo now')), {
    code: 0,
    stdout: 'now\n',
  })
  await cli.run('job', 'stop', 'long')
  t.match(await cli.run('job', 'wait', sweep), {
    code: 1,
    stdout: /0 of 500 succeeded, 500 stopped/,
  })
})

t.test(
  'a retry keeps the output of each attempt, and starts the schedule that follows',
  async (t) => {
    const flaky = await scripts.write(
      'flaky.sh',
      'echo "try $(wc -l <$0.ran)"; [ "$(wc -l <$0.ran)" = 2 ]',
    )
    const report = await scripts.write('report.sh', '')
    const create = (...words: string[]) => cli.json<ScheduleJson>('schedule', 'create', ...words)
    await create('--cron', '0 0 1 1 *', '--retries', '3', flaky)
    const follower = await create('--after', 'flaky.sh', report)
    const first = await cli.json<JobJson>('schedule', 'run', 'flaky.sh')
    const { retryJob } = await untilJob(user, first.id, { exitCode: 1 })
    t.equal(await scripts.runs(report), 0)
    t.match(await cli.run('job', 'logs', '-f', first.id), { code: 0, stdout: 'try 1\ntry 2\n' })
    const read = (name: string) => cli.json<ScheduleJson>('schedule', 'show', name)
    t.strictSame(
      (await read('flaky.sh')).lastRuns?.map(({ job, outcome }) => [job, outcome]),
      [[retryJob, 'succeeded']],
    )
    await until(async () => (await read(follower.id)).lastRuns?.[0]?.outcome === 'succeeded')
    t.strictSame([await scripts.runs(report), (await read(follower.id)).nextAt], [1, null])
    t.match(await cli.run('schedule', 'delete', 'flaky.sh'), {
      code: 1,
      stderr: /runs after this one/,
    })
  },
)

t.test('"run again" replaces a retry that waits with the old text', async (t) => {
  const script = await scripts.write('get.sh', 'exit 1')
  const first = await submitted(script, '--retries', '5')
  await untilJob(user, first, { exitCode: 1 })
  await scripts.held('get.sh')
  const again = await until(async () => {
    const { status, body } = await user.request<JobJson>('POST', `/api/v1/jobs/${first}/run-again`)
    return status === 201 && body
  })
  const { body } = await user.request<{ items: JobJson[] }>(
    'GET',
    '/api/v1/jobs?q=get.sh&state=Pending,Running',
  )
  t.strictSame(
    body.items.filter(({ desired }) => desired === 'running').map(({ id }) => id),
    [again.id],
  )
  t.match(await cli.run('job', 'run-again', first), { code: 1, stderr: /has not ended/ })
  await scripts.release(script)
  await untilJob(user, again.id, { exitCode: 0 })
})

t.test('a list that the shell has split is refused', async (t) => {
  const script = await scripts.write('split.sh', '')
  for (const words of [
    ['f=a.csv', 'b.csv'],
    ['n=1', 'n=2', '--each', 'k=a,b'],
  ])
    t.match(await cli.run('job', 'submit', script, '--each', ...words), {
      stderr: /without braces/,
    })
  t.equal(await scripts.runs(script), 0)
})

t.test('jobs that take all places get the results of their own jobs', async (t) => {
  const child = await scripts.write('child.sh', 'echo "$1"')
  const parent = await scripts.write(
    'parent.sh',
    `until [ "$(wc -l <$0.ran)" -ge 3 ]; do sleep 0.2; done; atelier job submit -f ${child} "$1" >>$0.said`,
  )
  t.match(await cli.run('job', 'submit', '-f', parent, '--each', 'n=1..3', '--cpus', '0.1'), {
    code: 0,
  })
  t.strictSame((await linesOf(`${parent}.said`)).toSorted(), ['1', '2', '3'])
})

t.test(
  'a job records its commit and packages, and a sweep shows that its code has changed',
  async (t) => {
    const project = join(await dataDirectory(t), 'project')
    await mkdir(join(project, 'lib'), { recursive: true })
    const [script, model] = [join(project, 'score.py'), join(project, 'lib/model.py')]
    await writeFile(model, 'FACTOR = 10\n')
    await writeFile(
      script,
      'import sys\nfrom lib import model\nprint(model.FACTOR * int(sys.argv[1]))\n',
    )
    const inProject = execa({ cwd: project })
    await inProject`sh -c ${'git init -q && git add . && git -c user.name=a -c user.email=a@example.org commit -qm a && /usr/bin/python3 -m venv .venv'}`
    const commit = (await inProject`git rev-parse HEAD`).stdout
    await inProject`chown -hR ${account} .`
    const sweep = await submitted(script, '--each', 'n=1,2')
    t.match(await cli.run('job', 'wait', sweep), { code: 0, stderr: /^$/ })
    const first = (await showSweep(sweep)).jobs[0]?.id ?? ''
    const record = await cli.json<JobRecordJson>('job', 'show', first, '--packages')
    t.strictSame(record.git, { commit, hasChanges: false })
    const byHand = (await inProject`.venv/bin/pip list --format json`).stdout
    t.strictSame(
      record.packages.map(({ name, version }) => ({ name, version })),
      JSON.parse(byHand),
    )
    await writeFile(model, 'FACTOR = 1000\n')
    t.match(await cli.run('job', 'run-again', '-f', first), {
      stdout: '1000\n',
      stderr: /The uncommitted code in its repository differs/,
    })
    t.match(
      (await cli.run('job', 'show', sweep)).stdout,
      /Warning +1 job ran other code than the first/,
    )
  },
)

t.test('a new script is no part of the commit, and only changed helpers count', async (t) => {
  const project = await dataDirectory(t)
  const inProject = (commands: string) => execa({ cwd: project })`sh -c ${commands}`
  await inProject(
    `git init -q && git -c user.name=a -c user.email=a@example.org commit -qm a --allow-empty && mkdir R && touch new.sh R/f.R && chown -R ${account} .`,
  )
  const id = await submitted(join(project, 'new.sh'))
  await cli.run('job', 'wait', id)
  t.match((await cli.run('job', 'show', id)).stdout, /with uncommitted changes/)
  await inProject('touch other.sh && echo 1 >R/f.R')
  t.match((await cli.run('job', 'run-again', '-f', id)).stderr, /beside its file differs: R\/f.R\./)
})

t.test('an R job records the packages of its libraries', async (t) => {
  const script = join(scripts.directory, 'version.R')
  await writeFile(
    script,
    'cat(format(packageVersion("stats")), Sys.getenv("ATELIER_NOTE_PACKAGES"), sep = "")\n',
  )
  const id = await submitted(script)
  const { stdout: version } = await cli.run('job', 'logs', '-f', id)
  const { packages } = await cli.json<JobRecordJson>('job', 'show', id, '--packages')
  t.strictSame(
    packages.find(({ name }) => name === 'stats'),
    { language: 'r', name: 'stats', version },
  )
})
