import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execPath, kill } from 'node:process'
import { fileURLToPath } from 'node:url'
import t, { type Test } from 'tap'
import type { BatchRecord } from '../../../src/launcher/plugins/kit/batch/record.ts'
import type { BatchJobs } from '../../../src/launcher/plugins/kit/batch/jobs.ts'
import { LauncherClient } from '../../../src/launcher/service/client.ts'
import { isFinalStatus } from '../../../src/launcher/service/job.ts'
import { LauncherService } from '../../../src/launcher/service/service.ts'
import { until } from '../../fixtures/until.ts'
import {
  keyPath,
  pidsWith,
  shortDirectory,
  SILENT,
  socketPath,
} from '../../launcher/service/fixtures/launcher-fixture.ts'
import { strictly } from '../../fixtures/strictly.ts'
import {
  startSlurm,
  type SlurmCluster,
} from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import {
  job,
  jobsOn,
  outputOf,
  type Owner,
  ownerOfJobs,
} from '../../launcher/plugins/slurm/fixtures/slurm-jobs.ts'

const PROGRAM = fileURLToPath(new URL('../../../dist/src/main.js', import.meta.url))
const TIMED_OUT =
  'echo "sbatch: error: Batch job submission failed: Socket timed out on send/recv operation" >&2; exit 1'

/** Slurm starts jobs once a second, so tests that need neither the whole cluster nor change it wait together. */
const TOGETHER = {
  'a submission without an answer is found again, and runs once': lostResponse,
  'a repeated submission returns the job that Slurm already has': repeated,
  'a submission that arrives too late does not run': lateRequest,
  'a command that fails changes no job': noResponse,
  'a job that Slurm has forgotten keeps its exit code': forgotten,
  'a job that Slurm has lost before it began is submitted again, and runs once': lost,
  'a job that has ended while Slurm forgot its end has its exit code': forgottenEnd,
  'every Launcher knows and controls the jobs of the others': others,
  'the output shows no file that the user cannot read': foreignFile,
  'the output goes to the file that the user names, whatever the name': ownFile,
}

t.test('jobs on Slurm', async (t) => {
  const slurm = await startSlurm(t)
  const owner = await ownerOfJobs(t)
  await t.test('a killed plugin and a restarted controller lose no job, and none runs twice', (t) =>
    exactlyOnce(t, slurm, owner),
  )
  await t.test('at the same time', { jobs: 3 }, async (t) => {
    const tests = Object.entries(TOGETHER).map(([title, test]) =>
      t.test(title, { buffered: true }, (t) => test(t, slurm, owner)),
    )
    await Promise.all(tests)
  })
  await t.test('Slurm says why it refuses a job or lets it wait', (t) => refused(t, slurm, owner))
  await t.test('a job that its node loses before it begins runs once on another node', (t) =>
    lostByNode(t, slurm, owner),
  )
  await t.test('a job says that its node failed or that it was cancelled', (t) =>
    endings(t, slurm, owner),
  )
})

async function exactlyOnce(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const directory = shortDirectory(t)
  const configFile = join(directory, 'plugin.conf')
  writeFileSync(configFile, `slurm-conf=${slurm.conf}\npoll-interval-seconds=0.2\n`)
  const scratch = `--scratch-path=${join(directory, 's')}`
  const plugin = [execPath, PROGRAM, 'plugin', 'slurm', scratch, `--config-file=${configFile}`]
  const place = { socket: socketPath(directory), keyFile: keyPath(directory) }
  const cluster = { name: 'Slurm', command: 'env', args: ['-u', 'NODE_OPTIONS', ...plugin] }
  const service = new LauncherService({
    ...place,
    log: SILENT,
    clusters: [{ ...cluster, isRequired: true }],
  })
  const client = new LauncherClient(place)
  t.teardown(async () => {
    await client.close()
    await service.stop()
  })
  await service.start()

  const file = join(owner.home, 'ran')
  const keys = Array.from({ length: 8 }, (_, index) => `job-${index}`)
  const submitted = keys.map((key) =>
    // As a node does it: again with the same key, until the Launcher answers.
    until(() => {
      const args = ['-c', 'echo "$1" >>"$2"; sleep 0.5', 'sh', key, file]
      const spec = { user: owner.name, name: key, exe: '/bin/sh', args, tags: [] }
      return client
        .submit({ ...spec, environment: {}, workingDirectory: '' }, key)
        .catch(() => undefined)
    }),
  )
  const records = join(directory, 's/jobs')
  await until(() => existsSync(records) && readdirSync(records).length >= 3)
  for (const pid of pidsWith(`\0${scratch}\0`)) kill(pid, 'SIGKILL')
  await slurm.stopController()
  await slurm.startController()
  const jobs = await Promise.all(submitted)
  const ended = await Promise.all(
    jobs.map(({ id }) =>
      until(async () => {
        const found = await client.get(id).catch(() => undefined)
        return found !== undefined && isFinalStatus(found.status) && found
      }),
    ),
  )
  t.same(
    ended.map(({ status, exitCode }) => [status, exitCode]),
    keys.map(() => ['Finished', 0]),
  )
  t.same(readFileSync(file, 'utf8').trim().split('\n').toSorted(), keys)
}

async function lostResponse(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const sbatch = `/usr/bin/sbatch "$@" >/dev/null; ${TIMED_OUT}`
  const jobs = await jobsOn(t, slurm, { sbatch })
  const file = join(owner.home, 'answer')
  const { id } = await jobs.submit(job(owner, `echo x >>${file}; exit 5`))
  t.match(await ended(jobs, id), { status: 'Finished', exitCode: 5 })
  t.equal(readFileSync(file, 'utf8'), 'x\n')
}

async function repeated(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const answers = join(shortDirectory(t), 'answers')
  const jobs = await jobsOn(t, slurm, {
    sbatch: `/usr/bin/sbatch "$@" >/dev/null; ${TIMED_OUT}`,
    squeue: `[ -e ${answers} ] || exit 1; exec /usr/bin/squeue "$@"`,
  })
  const file = join(owner.home, 'repeated')
  const submission = job(owner, `echo x >>${file}`, { tags: ['key:repeated'] })
  await t.rejects(jobs.submit(submission), { errorCode: 5, message: 'Slurm does not answer.' })
  await t.rejects(jobs.submit(submission), { errorCode: 5, message: 'Slurm does not answer.' })
  writeFileSync(answers, '')
  const { id } = await jobs.submit(submission)
  t.match(await ended(jobs, id), { status: 'Finished', exitCode: 0 })
  t.equal(readFileSync(file, 'utf8'), 'x\n')
}

async function lateRequest(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const late = join(owner.home, 'late-script')
  const jobs = await jobsOn(t, slurm, { sbatch: `cat >${late}; ${TIMED_OUT}` })
  const file = join(owner.home, 'late')
  await t.rejects(jobs.submit(job(owner, `echo x >>${file}`, { name: 'late' })), {
    errorCode: 5,
    message: 'Slurm does not answer.',
  })
  const present = jobs.requested({ jobId: '*', username: '*' })
  t.notOk(present.some(({ name }) => name === 'late'))
  const { stdout: id } = await slurm.runAs(owner, 'sbatch', '--parsable', '-o', '/dev/null', late)
  const state = () => slurm.run('squeue', '--noheader', '--states=all', `--jobs=${id}`, '-o', '%T')
  await until(async () => (await state()).stdout === 'FAILED')
  t.notOk(existsSync(file))
}

async function noResponse(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const switched = join(shortDirectory(t), 'fails')
  // What squeue says of a user whom the name service does not find. It lists no job, and its exit code is 0.
  const fails = 'echo "squeue: error: Invalid user: 1000" >&2; exit 0'
  const squeue = `if [ -e ${switched} ]; then ${fails}; fi; exec /usr/bin/squeue "$@"`
  const jobs = await jobsOn(t, slurm, { squeue })
  const { id } = await jobs.submit(job(owner, 'sleep 0.1'))
  await until(() => find(jobs, id).status !== 'Pending')
  const running = await jobs.submit(job(owner, 'exec sleep 100'))
  await until(() => find(jobs, running.id).status === 'Running')
  writeFileSync(switched, '')
  t.equal(await jobs.refresh(), false)
  t.equal(find(jobs, running.id).status, 'Running')
  const request = { jobId: running.id, username: '*' }
  await t.rejects(jobs.control(request, 'kill'), {
    errorCode: 5,
    message: 'Slurm does not answer.',
  })
  rmSync(switched)
  await jobs.control(request, 'kill')
  t.match(await ended(jobs, running.id), { status: 'Killed', exitCode: 137 })
}

async function forgotten(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const scratchPath = shortDirectory(t)
  const first = await jobsOn(t, slurm, {}, { scratchPath })
  const record = await first.submit(job(owner, 'exit 6'))
  first.stop()
  await until(() => existsSync(join(record.folder, 'exit-code')))
  const squeue = 'exit 0'
  const second = await jobsOn(t, slurm, { squeue }, { scratchPath })
  t.match(await ended(second, record.id), { status: 'Finished', exitCode: 6 })
}

async function lost(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const isSecond = join(owner.home, 'is-second')
  // A controller that is killed may not have saved the latest jobs.
  const loses = `cat >/dev/null; touch ${isSecond}; echo 999999`
  const sbatch = `if [ -e ${isSecond} ]; then exec /usr/bin/sbatch "$@"; fi; ${loses}`
  const jobs = await jobsOn(t, slurm, { sbatch })
  const file = join(owner.home, 'lost')
  const { id } = await jobs.submit(job(owner, `echo x >>${file}; exit 3`))
  t.match(await ended(jobs, id), { status: 'Finished', exitCode: 3 })
  t.equal(readFileSync(file, 'utf8'), 'x\n')
  t.notOk(existsSync(join(find(jobs, id).folder, 'submission')), 'no secrets remain')
}

async function forgottenEnd(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const scratchPath = shortDirectory(t)
  const squeue = '/usr/bin/squeue "$@" | sed "s/|FAILED|/|RUNNING|/"'
  const first = await jobsOn(t, slurm, { squeue }, { scratchPath })
  const { id, folder } = await first.submit(job(owner, 'exit 6'))
  await until(() => find(first, id).status !== 'Pending' && existsSync(join(folder, 'exit-code')))
  first.stop()
  const second = await jobsOn(t, slurm, { squeue }, { scratchPath })
  t.match(await ended(second, id), { status: 'Finished', exitCode: 6 })
  // The controller has also cancelled jobs that it started again.
  const third = await jobsOn(t, slurm, { squeue: squeue.replace('RUNNING', 'CANCELLED') })
  const cancelled = await third.submit(job(owner, 'exit 7'))
  t.match(await ended(third, cancelled.id), { status: 'Finished', exitCode: 7 })
}

async function others(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const [here, there] = await Promise.all([jobsOn(t, slurm), jobsOn(t, slurm)])
  const file = join(owner.home, 'shared')
  const tags = ['key:shared', 'session:a b']
  const submission = job(owner, `echo x >>${file}; exec sleep 100`, { name: 'shared', tags })
  const [{ id }, second] = await Promise.all([here.submit(submission), there.submit(submission)])
  t.equal(second.id, id)
  await until(() => [here, there].every((each) => find(each, id).status === 'Running'))
  // Slurm says Running before the program starts.
  await until(() => existsSync(file))
  // A Launcher without any records finds the job by its id.
  const third = await jobsOn(t, slurm)
  await third.recall({ jobId: id })
  const { host } = find(here, id)
  t.match(
    find(third, id),
    strictly({ name: 'shared', tags, user: owner.name, status: 'Running', host }),
  )
  await third.control({ jobId: id, username: owner.name }, 'kill')
  for (const each of [here, there, third]) {
    t.match(await ended(each, id), { status: 'Killed', exitCode: 137, statusMessage: '' })
  }
  t.equal(readFileSync(file, 'utf8'), 'x\n')

  const short = await here.submit(job(owner, 'exit 6', { name: 'short' }))
  await ended(here, short.id)
  const late = await jobsOn(t, slurm, { squeue: 'exit 0' })
  t.throws(() => find(late, short.id), /does not exist/)
  await late.recall({ jobId: short.id })
  t.match(find(late, short.id), { name: 'short', status: 'Finished', exitCode: 6 })
}

async function refused(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const jobs = await jobsOn(t, slurm)
  const whole = { resourceLimits: [{ type: 'cpuCount', value: '16' }] }
  await t.rejects(jobs.submit(job(owner, 'true', { queues: ['none'] })), {
    message: /^Slurm refused the job: invalid partition specified: none/,
  })
  const tooMuch = { resourceLimits: [{ type: 'memory', value: '9999999' }] }
  await t.rejects(jobs.submit(job(owner, 'true', tooMuch)), {
    errorCode: 2,
    message: /Memory specification can not be satisfied/,
  })
  const submitted = await Promise.all(
    [1, 2, 3, 4].map(() => jobs.submit(job(owner, 'exec sleep 100', whole))),
  )
  const now = () => submitted.map(({ id }) => find(jobs, id))
  await until(() => now().some(({ statusMessage }) => /when enough processors/.test(statusMessage)))
  // The plugin may see the job that waits before it sees the others run.
  await until(() => now().filter(({ status }) => status === 'Running').length === 3)
  const waiting = now().filter(({ status }) => status === 'Pending')
  t.equal(waiting.length, 1)
  for (const { id } of waiting) await jobs.control({ jobId: id, username: '*' }, 'cancel')
  for (const { id } of now().filter(({ status }) => status === 'Running')) {
    await jobs.control({ jobId: id, username: '*' }, 'kill')
  }
  const states = await Promise.all(submitted.map(({ id }) => ended(jobs, id)))
  t.same(states.map(({ status }) => status).toSorted(), ['Canceled', 'Killed', 'Killed', 'Killed'])
}

async function foreignFile(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const secret = join(shortDirectory(t), 'secret')
  writeFileSync(secret, 'secret', { mode: owner.isOther ? 0o600 : 0o000 })
  const jobs = await jobsOn(t, slurm)
  const record = await jobs.submit(job(owner, 'echo mine'))
  await ended(jobs, record.id)
  t.equal(await outputOf(slurm, jobs, record), 'mine\n')
  rmSync(record.stdout)
  symlinkSync(secret, record.stdout)
  t.equal(await outputOf(slurm, jobs, record), '')
}

async function ownFile(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const jobs = await jobsOn(t, slurm)
  // Shell scripts append to /dev/stdout, which keeps the other output only if Slurm appends too.
  const script = 'echo mine; echo yours >&2; echo again >> /dev/stdout; echo end'
  const submission = job(owner, script, {
    // Slurm would replace %j, and #SBATCH begins an option.
    name: 'a\n#SBATCH --hold',
    stdoutFile: 'my 100%j',
    workingDirectory: owner.home,
  })
  const record = await jobs.submit(submission)
  await ended(jobs, record.id)
  t.equal(readFileSync(join(owner.home, 'my 100%j'), 'utf8'), 'mine\nagain\nend\n')
  t.equal(await outputOf(slurm, jobs, record), 'mine\nagain\nend\n')
}

async function lostByNode(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const jobs = await jobsOn(t, slurm)
  const nodes = ['n1', 'n2', 'n3']
  const signal = (name: string, which: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL') =>
    kill(Number(readFileSync(join(dirname(slurm.conf), `slurmd.${name}.pid`), 'utf8')), which)
  for (const name of nodes) signal(name, 'SIGSTOP')
  const file = join(owner.home, 'lost-by-node')
  const { id } = await jobs.submit(job(owner, `echo $SLURM_JOB_ID >>${file}; sleep 0.5; exit 4`))
  const first = await until(() => find(jobs, id).status === 'Running' && find(jobs, id))
  const begun = jobs.whenBegun(id, AbortSignal.timeout(600_000))
  // This comes first, because Slurm itself may queue a job again if the connection to its node breaks at the launch.
  await slurm.run('scontrol', 'update', `nodename=${first.host}`, 'state=down', 'reason=test')
  for (const name of nodes) signal(name, name === first.host ? 'SIGKILL' : 'SIGCONT')
  t.match(await ended(jobs, id), { status: 'Finished', exitCode: 4 })
  const ran = readFileSync(file, 'utf8')
  t.equal(ran, `${(await begun)?.batchId}\n`, 'it ran once, and nothing looked into another job')
  t.not(ran, `${first.batchId}\n`, 'the first job was lost')
  await slurm.run('slurmd', '-N', first.host)
}

async function endings(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const jobs = await jobsOn(t, slurm)
  const [first, second] = await Promise.all(
    [1, 2].map(() => jobs.submit(job(owner, 'exec sleep 100'))),
  )
  if (first === undefined || second === undefined) return
  const running = (id: string) => until(() => find(jobs, id).status === 'Running')
  await Promise.all([running(first.id), running(second.id)])
  await slurm.run('scancel', find(jobs, first.id).batchId ?? '')
  const cancelled = await ended(jobs, first.id)
  t.match(cancelled, { status: 'Killed', statusMessage: 'The job was cancelled in Slurm.' })
  // Otherwise the job would run on another node.
  await jobs.whenBegun(second.id, AbortSignal.timeout(600_000))
  const { host } = find(jobs, second.id)
  await slurm.run('scontrol', 'update', `nodename=${host}`, 'state=down', 'reason=test')
  const lost = await ended(jobs, second.id)
  t.match(lost, { status: 'Failed', statusMessage: `The node ${host} failed while` })
}

function find(jobs: BatchJobs, jobId: string): BatchRecord {
  return jobs.find({ jobId, username: '*' })
}

function ended(jobs: BatchJobs, id: string): Promise<BatchRecord> {
  return until(() => {
    const found = find(jobs, id)
    return isFinalStatus(found.status) && found
  })
}
