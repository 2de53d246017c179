import { appendFileSync, copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import type { BatchJobs } from '../../../src/launcher/plugins/kit/batch/jobs.ts'
import { AGENT_TAG, isFinalStatus } from '../../../src/launcher/service/job.ts'
import { until } from '../../fixtures/until.ts'
import {
  type SlurmCluster,
  startSlurm,
} from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import {
  job,
  jobsOn,
  outputOf,
  type Owner,
  ownerOfJobs,
} from '../../launcher/plugins/slurm/fixtures/slurm-jobs.ts'
import { shortDirectory } from '../../launcher/service/fixtures/launcher-fixture.ts'

const TIMED_OUT =
  'echo "sbatch: error: Batch job submission failed: Socket timed out on send/recv operation" >&2; exit 1'

const NO_ANSWER = { errorCode: 5, message: 'Slurm does not answer.' }

const TOGETHER = {
  'a job whose comment the site replaces runs once, and every Launcher controls it': (
    ...given: Given
  ) => changedComment('stamp', ...given),
  'so does a job whose comment the site extends': (...given: Given) =>
    changedComment('append', ...given),
  'so does a job whose comment scontrol changes': (...given: Given) =>
    changedComment('later', ...given),
  'a job that Slurm always loses is submitted four times': alwaysLost,
  'so is a job that Slurm never confirms': neverConfirmed,
  'a harmless error of squeue hides no end': harmlessError,
  'nor does a squeue that takes 9 seconds': slowResponse,
  'the output of a job ends without waiting for the next regular look': earlyEnd,
  'a Launcher that cannot ask Slurm does not say that a job is missing': unsureRecall,
}

type Given = [t: Test, slurm: SlurmCluster, owner: Owner]

t.test('how a Launcher follows its jobs in Slurm', async (t) => {
  const slurm = await startSlurm(t)
  const owner = await ownerOfJobs(t)
  const rules = new URL('rewrite-comments.lua', import.meta.url)
  copyFileSync(rules, join(dirname(slurm.conf), 'job_submit.lua'))
  await slurm.stopController()
  appendFileSync(slurm.conf, 'JobSubmitPlugins=lua\n')
  await slurm.startController()
  await t.test('at the same time', { jobs: 3 }, async (t) => {
    const tests = Object.entries(TOGETHER).map(([title, test]) =>
      t.test(title, { buffered: true }, (t) => test(t, slurm, owner)),
    )
    await Promise.all(tests)
  })
  await t.test('100 running sessions cost one call in ten intervals', (t) =>
    countCalls(t, slurm, owner),
  )
})

async function changedComment(name: string, ...[t, slurm, owner]: Given): Promise<void> {
  const held = { sbatch: 'exec /usr/bin/sbatch --hold "$@"' }
  const [here, there] = await Promise.all([jobsOn(t, slurm, held), jobsOn(t, slurm)])
  const file = join(owner.home, name)
  const submission = job(owner, `echo x >>${file}; exec sleep 600`, { name, tags: [`key:${name}`] })
  const { id, batchId } = await here.submit(submission)
  if (name === 'later') await slurm.run('scontrol', 'update', `job=${batchId}`, 'comment=billing')
  t.match(await there.submit(submission), { id, batchId, status: 'Pending' })
  await slurm.run('scontrol', 'release', batchId ?? '')
  await until(() => existsSync(file))
  for (const each of [here, there, here, there]) await each.refresh()
  t.strictSame([find(here, id).status, find(there, id).status], ['Running', 'Running'])
  await there.control({ jobId: id, username: owner.name }, 'stop')
  t.match(await ended(here, id), { status: 'Finished', exitCode: 143 })
  const listing = ['--noheader', '--states=all', `--name=${name}`, '--format=%k']
  t.match((await slurm.run('squeue', ...listing)).stdout, /^.*billing.*$/, 'Slurm has one copy')
  t.equal(readFileSync(file, 'utf8'), 'x\n')
}

async function alwaysLost(...[t, slurm, owner]: Given): Promise<void> {
  const calls = join(owner.home, 'lost-calls')
  const jobs = await jobsOn(t, slurm, { sbatch: `cat >/dev/null; echo >>${calls}; echo 999999` })
  const { id, folder } = await jobs.submit(job(owner, 'true'))
  t.match(await ended(jobs, id), {
    status: 'Failed',
    statusMessage: 'Slurm has lost the job before it began. Submit it again.',
  })
  t.equal(readFileSync(calls, 'utf8'), '\n'.repeat(4))
  await until(() => !existsSync(join(folder, 'submission')))
}

async function neverConfirmed(...[t, slurm, owner]: Given): Promise<void> {
  const calls = join(owner.home, 'unconfirmed-calls')
  const jobs = await jobsOn(t, slurm, { sbatch: `cat >/dev/null; echo >>${calls}; ${TIMED_OUT}` })
  const submission = job(owner, 'true', { tags: ['key:unconfirmed'] })
  for (const _ of [1, 2, 3, 4]) await t.rejects(jobs.submit(submission), NO_ANSWER)
  await t.rejects(jobs.submit(submission), { errorCode: 2, message: /after 4 attempts/ })
  t.equal(readFileSync(calls, 'utf8'), '\n'.repeat(4))
}

async function harmlessError(...[t, slurm, owner]: Given): Promise<void> {
  const warns = 'echo "squeue: error: Ignoring obsolete FastSchedule=1 option." >&2'
  const jobs = await jobsOn(t, slurm, { squeue: `${warns}; exec /usr/bin/squeue "$@"` })
  const { id } = await jobs.submit(job(owner, 'exit 3'))
  t.match(await ended(jobs, id), { status: 'Finished', exitCode: 3 })
}

async function slowResponse(...[t, slurm, owner]: Given): Promise<void> {
  const jobs = await jobsOn(t, slurm, { squeue: 'sleep 9; exec /usr/bin/squeue "$@"' })
  const { id } = await jobs.submit(job(owner, 'exit 3'))
  t.match(await ended(jobs, id), { status: 'Finished', exitCode: 3 })
}

async function earlyEnd(...[t, slurm, owner]: Given): Promise<void> {
  const go = join(owner.home, 'go')
  const scratchPath = shortDirectory(t)
  const first = await jobsOn(t, slurm, {}, { scratchPath })
  const record = await first.submit(job(owner, `until [ -e ${go} ]; do sleep 0.2; done; echo end`))
  await first.whenBegun(record.id, AbortSignal.timeout(600_000))
  first.stop()
  const jobs = await jobsOn(t, slurm, {}, { scratchPath, interval: 3_600_000 })
  const output = outputOf(slurm, jobs, record)
  writeFileSync(go, '')
  t.match(await ended(jobs, record.id), { status: 'Finished', exitCode: 0 })
  t.equal(await output, 'end\n')
}

async function unsureRecall(...[t, slurm, owner]: Given): Promise<void> {
  const answers = join(shortDirectory(t), 'answers')
  const here = await jobsOn(t, slurm)
  const squeue = `[ -e ${answers} ] && exec /usr/bin/squeue "$@"`
  const there = await jobsOn(t, slurm, { squeue })
  const { id } = await here.submit(job(owner, 'exit 3'))
  await t.rejects(there.recall({ jobId: id }), NO_ANSWER)
  writeFileSync(answers, '')
  await there.recall({ jobId: id })
  t.match(await ended(there, id), { status: 'Finished', exitCode: 3 })
}

async function countCalls(...[t, slurm, owner]: Given): Promise<void> {
  await slurm.run('scontrol', 'update', 'PartitionName=long', 'OverSubscribe=FORCE:4')
  // schedule.test.ts counts the calls of a minute at the default interval, with a clock that it moves.
  const interval = 200
  const counting = async (name: string) => {
    const file = join(owner.home, name)
    writeFileSync(file, '')
    const noted = (command: string) => [
      command,
      `echo ${command} "$*" >>${file}; exec /usr/bin/${command} "$@"`,
    ]
    const scripts = Object.fromEntries(['squeue', 'sacct', 'srun'].map(noted))
    const jobs = await jobsOn(t, slurm, scripts, { interval })
    return { jobs, calls: () => readFileSync(file, 'utf8').split('\n').slice(0, -1) }
  }
  const [busy, idle] = await Promise.all([counting('busy-calls'), counting('idle-calls')])
  const session = job(owner, 'exec sleep 3600', { tags: [AGENT_TAG] })
  for (let count = 0; count < 100; count += 10) {
    await Promise.all(Array.from({ length: 10 }, () => busy.jobs.submit(session)))
  }
  const all = () => busy.jobs.requested({ jobId: '*', username: '*' })
  const running = () => all().filter(({ status }) => status === 'Running').length
  await until(() => running() === 100)
  const untilCalls = async (more: number) => {
    const count = busy.calls().length
    await until(() => busy.calls().length >= count + more)
  }
  // The pauses grow to ten intervals.
  await until(async () => {
    const begin = performance.now()
    await untilCalls(3)
    return performance.now() - begin >= 2 * 10 * interval
  })
  await untilCalls(1)
  const calls = busy.calls().slice(-3)
  t.equal(running(), 100)
  const ids = all().map(({ batchId }) => batchId)
  const wanted = `squeue --noheader --all --array --states=all --jobs=${ids.join(',')}`
  t.strictSame(new Set(calls), new Set([wanted]), 'each asks only for these jobs')
  t.strictSame(idle.calls(), [], 'a Launcher without jobs asks nothing')
}

/** Returns a job. Unlike a client's request, this causes no look. */
function find(jobs: BatchJobs, jobId: string) {
  return jobs.find({ jobId, username: '*' })
}

function ended(jobs: BatchJobs, id: string) {
  return until(() => isFinalStatus(find(jobs, id).status) && find(jobs, id))
}
