import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import type { DirectivesJson } from '../../../src/api/jobs/job-directives.ts'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'
import type { BatchUser } from './batch-user.ts'

/** Runs the cases for batch scripts that hold on every version of Slurm. */
export async function batchCases(t: Test, owner: BatchUser): Promise<void> {
  await t.test('a script gets what it asks for, and shows its id', (t) => asked(t, owner))
  await t.test('a script runs tasks on several nodes', (t) => severalNodes(t, owner))
  await t.test('its files are those that sbatch writes', (t) => files(t, owner))
  await t.test('it gets signals as with sbatch', (t) => signals(t, owner))
  await t.test('Slurm gives no more than Atelier has counted', (t) => counted(t, owner))
  await t.test('a changed script gets around no limit', (t) => changed(t, owner))
  await t.test("the site's rules decide, in their own words", (t) => siteRules(t, owner))
}

async function asked(t: Test, owner: BatchUser): Promise<void> {
  const { script, write, home, cli, ended, logs } = owner
  const lines = [
    '#SBATCH --partition=long',
    '#SBATCH -c 4 --mem=3G',
    '#SBATCH --time=2-00:00:00',
    'echo "$SLURM_JOB_ID $SLURM_JOB_PARTITION $SLURM_CPUS_ON_NODE $SLURM_MEM_PER_NODE"',
    'squeue -h -j "$SLURM_JOB_ID" -o %l',
  ]
  const path = join(home, 'windows.sbatch')
  await write('windows.sbatch', ['#!/bin/bash', ...lines, ''].join('\r\n'))
  const job = await ended((await cli.json<JobJson>('job', 'submit', path, '--cluster=Slurm')).id)
  const id = job.clusterJobId
  t.match(await logs(job), { stdout: `${id} long 4 3072\n2-00:00:00\n`, stderr: /^$/ })
  t.match(job, { limits: { cpus: 4, memoryBytes: 3 * 2 ** 30 }, options: { queue: 'long' } })
  t.match((await cli.run('job', 'list')).stdout, `Slurm job ${id}`)
  t.match((await cli.run('job', 'show', job.id)).stdout, /#SBATCH +--partition=long --cpus-per/)

  const array = await script('array.sh', '#SBATCH -a 3-1', '#SBATCH -n 9')
  const { code, stderr } = await cli.run('job', 'submit', array, '--cluster=Slurm')
  t.not(code, 0)
  t.match(stderr, /Line 2, --array=3-1: Name at most 1000 tasks.*Line 3.*at most 8 proc/s)
}

async function severalNodes(t: Test, owner: BatchUser): Promise<void> {
  const { script, run, logs, slurm, name } = owner
  const reservation = ['ReservationName=course', 'Nodes=n2,n3', 'StartTime=now', 'Duration=60']
  await slurm.run('scontrol', 'create', ...reservation, `Users=${name}`, 'Flags=IGNORE_JOBS')
  const path = await script(
    'tasks.sh',
    '#SBATCH -N 2 --ntasks-per-node 2 -t 5 --reservation course --export=ALL,GIVEN=g',
    'export MINE=m',
    `srun sh -c 'echo "$SLURMD_NODENAME $MINE$GIVEN"' | sort`,
  )
  const { stdout, stderr } = await logs(await run({ script: path }))
  t.equal(stdout, 'n2 mg\nn2 mg\nn3 mg\nn3 mg\n', stderr)
  await slurm.run('scontrol', 'delete', 'ReservationName=course')
}

async function files(t: Test, owner: BatchUser): Promise<void> {
  const { script, write, shell, run, logs, home, user, ended } = owner
  const lines = [
    '#SBATCH -J fit -D work -i in -o %x-%u-%4j-%A-%a-%N-%n-%t-%s-%%.out',
    'cat; echo "${PWD##*/} ${SLURM_SUBMIT_DIR/#$HOME\\/*/home}" >&2; srun echo step; exit 3',
  ]
  for (const folder of ['ours', 'theirs']) {
    await script(`${folder}/fit.sh`, ...lines)
    await write(`${folder}/work/in`, 'input\n')
  }
  const job = await run({ script: join(home, 'ours/fit.sh') })
  const theirId = await shell(`cd theirs; ${sbatchOf(owner)} --parsable --wait fit.sh || true`)
  const written = (folder: string, id = '') =>
    readdirSync(join(home, folder, 'work')).map((name) => [
      name.replace(`${id.padStart(4, '0')}-${id}-`, 'ID-'),
      readFileSync(join(home, folder, 'work', name), 'utf8'),
    ])
  t.strictSame(written('ours', job.clusterJobId), written('theirs', theirId))
  t.match(job, { name: 'fit', state: 'Finished', exitCode: 3 })
  t.equal((await logs(job)).stdout, 'input\nwork home\nstep\n')

  await write('both.out', 'earlier\n')
  const stopped = await script(
    'both.sh',
    '#SBATCH -o both.out -e logs/both.err --open-mode=append',
    "trap 'sleep 1; echo last >&2; exit 5' TERM; echo out; sleep 300 & wait",
  )
  const { id } = await submit(user, { script: stopped, cluster: 'Slurm' })
  await untilJob(user, id, { state: 'Running' })
  await until(() => readFileSync(join(home, 'both.out'), 'utf8') === 'earlier\nout\n')
  await user.request('POST', `/api/v1/jobs/${id}/stop`)
  const { stdout, stderr } = await logs(await ended(id))
  t.equal(stdout, 'out\n')
  t.match(stderr, /^last$/m, 'what it writes after SIGTERM')
  t.match(readFileSync(join(home, 'logs/both.err'), 'utf8'), /^last$/m)
}

export function sbatchOf({ slurm }: BatchUser): string {
  return `SLURM_CONF=${slurm.conf} PATH=${slurm.binPath ?? '/usr/bin'}:$PATH sbatch`
}

async function signals(t: Test, owner: BatchUser): Promise<void> {
  const { script, shell, home, slurm, user, ended } = owner
  const handles = "trap 'echo checkpoint; got=yes' USR1"
  const cases = [
    { first: handles, flag: '--batch', exitCode: 0 },
    { first: handles, flag: '--full', exitCode: 0 },
    { first: '', flag: '--batch', exitCode: 138 },
    { first: '', flag: '--full', exitCode: 138 },
    { first: `#SBATCH -t 2 --signal=B:USR1@60\n${handles}`, exitCode: 0 },
  ]
  const outcome = async (id: string, flag: string | undefined) => {
    const file = join(home, `signal-${id}.out`)
    await until(() => existsSync(file) && readFileSync(file, 'utf8') !== '')
    if (flag !== undefined) await slurm.run('scancel', flag, '--signal=USR1', id)
    const state = await until(async () => {
      const { stdout } = await slurm.run('squeue', '-h', '-tall', `-j${id}`, '-o%T')
      return String(stdout).endsWith('ING') ? undefined : stdout
    })
    return [state, readFileSync(file, 'utf8')]
  }
  const comparisons = cases.map(async ({ first, flag, exitCode }, at) => {
    const path = await script(
      `signal-${at}.sh`,
      '#SBATCH -o signal-%j.out -e /dev/null --mem 100',
      first,
      'echo ready; until [ "$got" ]; do sleep 1 & wait; done; sleep 1; echo done',
    )
    const theirs = outcome(await shell(`${sbatchOf(owner)} --parsable ${path}`), flag)
    const { id } = await submit(user, { script: path, cluster: 'Slurm' })
    const slurmId = await until(async () => (await jobNow(user, id)).clusterJobId)
    t.strictSame(await outcome(slurmId, flag), await theirs, `case ${at}`)
    t.match(await ended(id), { state: 'Finished', exitCode })
  })
  await Promise.all(comparisons)
}

async function counted(t: Test, { script, run, user, slurm }: BatchUser): Promise<void> {
  const headers = [
    '-n 3 -c 2 --mem-per-cpu 100',
    '-N 1-3 --mem 100',
    '-n 3 --spread-job --mem 100',
    '-n 5 --ntasks-per-node 2 --mem 100',
    '-w n[1-2] --mincpus 3 --mem 100',
    '-G 2 --cpus-per-gpu 3 --mem-per-gpu 100',
    '-N 1 -n 2 --gpus-per-task 1 -c 2 --mem-per-cpu 100',
    '-n 1 -C avx*2 --mem 100',
  ]
  const outcomes = headers.map(async (header, at) => {
    const body = { script: await script(`count-${at}.sh`, `#SBATCH ${header}`), cluster: 'Slurm' }
    const { total } = (
      await user.request<DirectivesJson>('POST', '/api/v1/job-choices/directives', body)
    ).body
    const { clusterJobId, state, reason } = await run(body)
    // The constraint needs more nodes than Atelier has counted.
    if (header.includes('*')) return t.equal(state, 'Failed', header)
    t.equal(state, 'Finished', `${header} ${reason}`)
    const { stdout } = await slurm.run(
      'squeue',
      '-h',
      '-tall',
      `-j${clusterJobId}`,
      '-Otres-alloc:99',
    )
    const [, cpus, mib, nodes] = /cpu=(\d+),mem=(\d+)M,node=(\d+)/.exec(String(stdout)) ?? []
    const isWithin =
      Number(cpus) <= Number(total?.cpus) &&
      Number(mib) * 2 ** 20 <= Number(total?.memoryBytes) &&
      Number(nodes) <= Number(total?.nodes)
    return t.ok(isWithin, `${header} got ${String(stdout).trim()} of ${JSON.stringify(total)}`)
  })
  await Promise.all(outcomes)
}

async function changed(t: Test, owner: BatchUser): Promise<void> {
  const { script, user, slurm, ended, logs, run } = owner
  const write = (options: string) =>
    script('changing.sh', `#SBATCH ${options}`, 'echo "$SLURM_CPUS_ON_NODE"')
  const request = { script: await write('-c 2 --hold'), cluster: 'Slurm' }
  const timing = { cron: '@daily', timeZone: 'UTC', request }
  const schedule = (await user.request<{ id: string }>('POST', '/api/v1/schedules', timing)).body
  const { id } = await submit(user, request)
  const { clusterJobId = '' } = await untilJob(user, id, {
    reason: 'The job is on hold. To start it, run scontrol release.',
  })
  await write('-c 16')
  await slurm.run('scontrol', 'release', clusterJobId)
  t.match(await logs(await ended(id)), { stdout: /^2\n$/, stderr: /runs the submitted text/ })
  const again = [`/api/v1/jobs/${id}/run-again`, `/api/v1/schedules/${schedule.id}/run`]
  for (const path of again) {
    const { status, body } = await user.request('POST', path)
    t.match([status, JSON.stringify(body)].join(' '), /^400 .*at most 8 processors/, path)
  }
  await write('-c 3')
  for (const path of again) {
    const job = await ended((await user.request<JobJson>('POST', path)).body.id)
    t.equal((await logs(job)).stdout, '3\n', path)
  }
  const smuggled = await run({ ...request, args: ['\n#PBS -t 1-2\n#PBS -q long\n'] })
  const shown = await slurm.run('squeue', '-h', '-tall', `-j${smuggled.clusterJobId}`, '-o%i %P')
  t.equal(shown.stdout, `${smuggled.clusterJobId} short`, 'arguments are no options')
}

async function siteRules(t: Test, { script, run }: BatchUser): Promise<void> {
  const path = await script('plain.sh', 'true')
  const endOf = async (more: object) => {
    const { state, reason } = await run({ script: path, ...more })
    return `${state}: ${reason}`
  }
  const ends = await Promise.all([
    endOf({ name: 'spent' }),
    endOf({ name: 'expired' }),
    endOf({ options: { queue: 'hidden' } }),
    endOf({ options: { timeLimitSeconds: 7200 } }),
  ])
  t.strictSame(ends, [
    'Failed: Slurm refused the job: Your project has no hours left.',
    'Failed: Slurm refused the job: The account telecommunications has expired.',
    'Finished: null',
    'Failed: Slurm cannot start the job, because its time limit is longer than its partition allows.',
  ])
}
