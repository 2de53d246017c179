import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { JobTask } from '../../../src/launcher/service/job.ts'
import { jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { sbatchOf } from './batch-cases.ts'
import { startBatchUser } from './batch-user.ts'

const HEAD = '#SBATCH --mem=100 -t 10 -e /dev/null'
/** Slurm signals one process after the other, so the script must not continue when only its `sleep` has ended. */
const REQUEUE =
  '[ "$SLURM_RESTART_COUNT" ] || { scontrol requeue $SLURM_JOB_ID; while :; do sleep 1; done; }'
/** Variables with ids and times differ between any two jobs. */
const VARIABLES =
  "env | grep -E '^(SLURM|SBATCH)_' | grep -vE '_(ID|JOBID|PID|TIME|DIR|PRIO_PROCESS)=|NODE|ADDR' | sort"

/** Scripts as the manuals of universities have them, with the job's exit code. */
const SCRIPTS: Readonly<Record<string, readonly [exitCode: number, ...lines: string[]]>> = {
  variables: [0, '#SBATCH -J study -n 2 -c 1 -o out', VARIABLES],
  // The pause gives a step of Atelier the time to take a number.
  steps: [
    0,
    '#SBATCH -o out',
    'sleep 3; srun printenv SLURM_STEP_ID',
    'scontrol show job $SLURM_JOB_ID | grep -cx " *WorkDir=$PWD"',
  ],
  array: [0, '#SBATCH --array=1-6%2 -o arr_%A_%a.out', 'echo $SLURM_ARRAY_TASK_{ID,COUNT,MIN,MAX}'],
  'array-with-errors': [
    4,
    '#SBATCH -a 0-4:2 -o %3a.out',
    'srun echo "$SLURM_ARRAY_TASK_ID"; exit $SLURM_ARRAY_TASK_ID',
  ],
  requeue: [
    0,
    '#SBATCH --requeue --open-mode=append -o out',
    'echo "round ${SLURM_RESTART_COUNT:-0}"',
    REQUEUE,
    'echo end',
  ],
  checkpoint: [
    3,
    '#SBATCH --requeue -o out',
    "trap 'echo saved >> state; exit 0' TERM",
    REQUEUE.replace('sleep 300', 'sleep 300 & wait'),
    'cat state; exit 3',
  ],
  // The last task has the id of the array, which would requeue all tasks.
  'requeued-tasks': [
    0,
    '#SBATCH --requeue -a 1,2 --open-mode=append -o %a',
    'echo run',
    REQUEUE.replace('$SLURM_JOB_ID', '${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID'),
  ],
}

t.test('batch scripts run as with sbatch', async (t) => {
  const slurm = await startSlurm(t)
  const owner = await startBatchUser(t, slurm)
  const { atelier, user, browser, home, script, shell, cli, ended, logs } = owner
  const squeue = async (...args: readonly string[]) =>
    String((await slurm.run('squeue', '-h', '-r', ...args)).stdout)
      .split('\n')
      .filter(Boolean)
  const tasksOf = async (id: string) =>
    (await user.request<{ items: JobTask[] }>('GET', `/api/v1/jobs/${id}/tasks`)).body.items

  /** Waits for the end of a job. Slurm would keep a requeued job waiting for two minutes. */
  const outcome = async (folder: string, id: string) => {
    await until(async () => {
      for (const each of await squeue(`-j${id}`, '-o%i %r')) {
        const [task, reason] = each.split(' ')
        if (reason !== 'BeginTime') continue
        await slurm.run('scontrol', 'update', `JobId=${task}`, 'StartTime=now').catch(() => {})
      }
      return (await squeue(`-j${id}`)).length === 0
    })
    const files = readdirSync(join(home, folder)).map((name) => [
      name.replace(`_${id}_`, '_ID_'),
      readFileSync(join(home, folder, name), 'utf8'),
    ])
    const states = await squeue('-tall', `-j${id}`, '-OArrayTaskID,State,exit_code,RestartCnt')
    return { files, states: states.toSorted() }
  }

  const compared = Object.entries(SCRIPTS).map(async ([name, [exitCode, ...lines]]) => {
    const path = await script(`ours-${name}/job.sh`, HEAD, ...lines)
    await script(`theirs-${name}/job.sh`, HEAD, ...lines)
    const theirId = await shell(`cd theirs-${name}; ${sbatchOf(owner)} --parsable job.sh`)
    const { id } = await submit(user, { script: path, cluster: 'Slurm' })
    const ourId = await until(async () => (await jobNow(user, id)).clusterJobId)
    const [ours, theirs] = await Promise.all([
      outcome(`ours-${name}`, ourId),
      outcome(`theirs-${name}`, theirId),
    ])
    t.strictSame(ours, theirs, name)
    const job = await ended(id)
    t.match(job, { state: 'Finished', exitCode }, name)
    return [name, job] as const
  })
  const jobs = new Map(await Promise.all(compared))

  await t.test('the job has the output and the result of each task and round', async (t) => {
    const [array, rounds] = [jobs.get('array-with-errors'), jobs.get('requeue')]
    if (!array || !rounds) throw new Error('a job is missing')
    t.equal((await logs(array)).stdout, [0, 2, 4].map((n) => `[… Task ${n} …]\n${n}\n`).join(''))
    t.match(array.reason, /2 of 3 tasks did not succeed/)
    t.match((await cli.run('job', 'show', array.id)).stdout, /^2 +Failed +2/m)
    t.match(await logs(rounds), { stdout: /^round 0\nround 1\nend\n$/, stderr: /Round 2 begins/ })
    t.equal(rounds.reason, 'Round 2.')
  })

  await t.test('users stop one task, or all', async (t) => {
    const { page, screenshot } = browser
    const path = await script('long.sh', `${HEAD} -a 1-5%2`, 'echo up; sleep 600')
    const { id } = await submit(user, { script: path, cluster: 'Slurm' })
    const untilStates = (wanted: string) =>
      until(async () => (await tasksOf(id)).map(({ state }) => state).join(' ') === wanted)
    await untilStates('Running Running Pending Pending Pending')
    t.equal((await cli.run('job', 'stop', id, '--task=4')).code, 0)
    await page.goto(`${atelier.address}/jobs/${id}`)
    await page.getByRole('button', { name: 'Stop task 1…' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Stop task' }).click()
    await untilStates('Killed Running Running Canceled Pending')
    await page.getByText('Of 5 tasks: 2 ended (2 without success), 2 running, 1 waiting.').waitFor()
    await screenshot(page, 'slurm-array')
    t.match(await cli.run('job', 'stop', id, '--task=9'), { stderr: /no such task/ })
    await user.request('POST', `/api/v1/jobs/${id}/stop`)
    await ended(id)
    t.equal((await tasksOf(id)).at(-1)?.state, 'Canceled')
  })

  await t.test('a job that waits for its next round can be stopped', async (t) => {
    const path = await script('again.sh', `${HEAD} --requeue`, REQUEUE)
    const { id } = await submit(user, { script: path, cluster: 'Slurm' })
    t.match((await untilJob(user, id, { state: 'Suspended' })).reason, /^It waits for round 2/)
    await user.request('POST', `/api/v1/jobs/${id}/stop`)
    t.equal((await ended(id)).state, 'Killed')
  })
})
