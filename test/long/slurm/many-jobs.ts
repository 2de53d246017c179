import { chmod, readFile, stat, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Test } from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { until } from '../../fixtures/until.ts'
import type { SlurmCluster } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { HPC, type SlurmNodes } from './slurm-nodes.ts'

/** How long the story may take, in ms. */
const LIMIT = 900_000

/**
 * Submits many jobs through two nodes, while Slurm's controller and the daemon of one compute node are killed and stay
 * away for a while. Each job must run once and get its own result.
 */
export async function manyJobs(
  t: Test,
  { slurm, one, two, user }: SlurmNodes,
  { count, awayMs }: { readonly count: number; readonly awayMs: number },
): Promise<void> {
  const directory = await dataDirectory(t)
  await chmod(directory, 0o777)
  const script = join(directory, 'numbered.sh')
  await writeFile(script, `echo ran >>${directory}/$1.runs; sleep $2; echo "done $1"; exit $3\n`)
  const runs = async (number: number) =>
    (await readFile(join(directory, `${number}.runs`), 'utf8').catch(() => '')).split('\n').length -
    1
  // A node that was restarted has another address.
  const nodes = [one, two].map(({ address }) => user.at(address))
  const [first = user] = nodes
  const submitted = new Map<string, number>()
  const submitFrom = async (begin: number, end: number) => {
    for (let number = begin; number < end; number += nodes.length) {
      const batch = nodes.map(async (node, place) => {
        const own = number + place
        const args = [own, 1 + (own % 6), own % 3].map(String)
        const { id } = await submitOnce(node, { script, args, cluster: HPC }, `job-${own}`)
        submitted.set(id, own)
      })
      await Promise.all(batch)
    }
  }
  const most = Math.floor(count / 8) * 6
  await submitFrom(0, most)
  await until(async () => (await runs(1)) > 0 && (await runs(2)) > 0)
  await untilSaved(slurm, script, most)
  await kill(slurm, 'slurmctld')
  await kill(slurm, 'slurmd.n2')
  await submitFrom(most, count)
  await delay(awayMs)
  await slurm.startController()
  await slurm.run('slurmd', '-N', 'n2')
  const ended = await until(async () => endedJobs(first, submitted), LIMIT)
  const results = ended.map(({ id, state, exitCode }) => {
    const number = submitted.get(id) ?? -1
    return { number, state, exitCode }
  })
  const expected = results.map(({ number }) => ({
    number,
    state: 'Finished',
    exitCode: number % 3,
  }))
  t.strictSame(results, expected, 'each job has its own result')
  t.equal(results.length, submitted.size)
  const twice: unknown[] = []
  for (const [id, number] of submitted) {
    const count = await runs(number)
    if (count !== 1) twice.push({ number, count, job: ended.find((each) => each.id === id) })
  }
  t.strictSame(twice, [], 'each job has run once')
}

/** Submits a job, and retries with the same key while a busy node responds with 503, as clients should. */
async function submitOnce(user: ApiUser, job: object, key: string): Promise<JobJson> {
  const headers = { 'content-type': 'application/json', 'idempotency-key': key }
  const request = { method: 'POST', headers, body: JSON.stringify(job) }
  return until(async () => {
    const response = await user.fetch('/api/v1/jobs', request)
    const text = await response.text()
    if (response.ok) return JSON.parse(text) as JobJson
    if (response.status === 503) return undefined
    throw new Error(`POST jobs: ${response.status} ${text}`)
  })
}

/** Returns the jobs when all have ended. */
async function endedJobs(
  user: ApiUser,
  submitted: ReadonlyMap<string, number>,
): Promise<readonly JobJson[] | undefined> {
  const jobs: JobJson[] = []
  for (let cursor = ''; ;) {
    const path = `/api/v1/jobs?limit=200&cluster=${HPC}${cursor}`
    const { status, body } = await user.request<{ items: JobJson[]; next: string | null }>(
      'GET',
      path,
    )
    if (status === 503) return undefined
    jobs.push(...body.items.filter(({ id }) => submitted.has(id)))
    if (body.next === null) break
    cursor = `&cursor=${encodeURIComponent(body.next)}`
  }
  return jobs.every(({ endedAt }) => endedAt !== null) ? jobs : undefined
}

/**
 * Waits until Slurm has all of these jobs and has saved its state. Otherwise it would forget the last ones when it is
 * killed, and give their ids to others. With `RUNNING`, it has also saved that they run.
 */
export async function untilSaved(
  slurm: SlurmCluster,
  script: string,
  count: number,
  states: 'all' | 'RUNNING' = 'all',
): Promise<void> {
  const time = states === 'all' ? '%V' : '%S'
  const format = [
    '--noheader',
    `--states=${states}`,
    `--name=${basename(script)}`,
    `--format=${time}`,
  ]
  const last = await until(async () => {
    const { stdout = '' } = await slurm.run('squeue', ...format)
    const times = stdout.split('\n').filter((line) => line !== '')
    return times.length >= count && Math.max(...times.map((each) => Date.parse(each)))
  }, LIMIT)
  const file = join(dirname(slurm.conf), 'state', 'job_state')
  // Slurm gives the times in whole seconds. It saves after a change, and otherwise only every five minutes.
  await until(() => Date.now() >= last + 1000)
  await slurm.run('sbatch', '--hold', '--output=/dev/null', '--wrap=true')
  await until(async () => (await stat(file)).mtimeMs >= last + 1000, LIMIT)
}

/** Kills a daemon with -9, by the id in its own file. */
export async function kill({ conf }: SlurmCluster, name: string): Promise<void> {
  process.kill(Number(await readFile(join(dirname(conf), `${name}.pid`), 'utf8')), 'SIGKILL')
}
