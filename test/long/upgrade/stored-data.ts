import type { Test } from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { type JobScripts, jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'

/** What the job of `storeData` prints: a progress bar that is redrawn, and a last line. */
const OUTPUT = 'begin\n10 %\r100 %\nend\n'

/** The rows that a user has created with a release. */
export interface StoredData {
  /** The API's answers at that time, by their paths. */
  readonly answers: ReadonlyMap<string, object>
  readonly endedJob: string
  readonly schedule: string
  readonly token: string
}

/** Creates an ended session, an ended job, a schedule and an API token. */
export async function storeData(user: ApiUser, scripts: JobScripts): Promise<StoredData> {
  const session = await user.start('jupyterlab', 'Active', { name: 'my thesis' })
  await user.request('DELETE', `/api/v1/sessions/${session.id}`)
  await user.untilState(session.id, 'Stopped')
  const script = await scripts.write('report.sh', `printf '%s' '${OUTPUT}'; exit 3`)
  const job = await submit(user, { script, name: 'report', args: ['a b'] })
  await untilJob(user, job.id, { state: 'Finished', exitCode: 3 })
  const wanted = { cron: '0 4 29 2 *', timeZone: 'Europe/Berlin', request: { script } }
  const schedule = await create<{ id: string }>(user, '/api/v1/schedules', wanted)
  const access = { name: 'script', scopes: ['read'], expiresInDays: 30 }
  const { token } = await create<{ token: string }>(user, '/api/v1/tokens', access)

  const answers = new Map<string, object>()
  for (const [path, fields] of [
    [`/api/v1/sessions/${session.id}`, ['name', 'ide', 'state', 'url', 'createdAt']],
    [`/api/v1/jobs/${job.id}`, ['name', 'args', 'state', 'exitCode', 'startedAt', 'endedAt']],
    [`/api/v1/schedules/${schedule.id}`, ['cron', 'timeZone', 'enabled', 'nextAt']],
  ] as const) {
    const { body } = await user.request<Record<string, unknown>>('GET', path)
    const missing = fields.find((field) => body[field] === undefined)
    if (missing !== undefined) throw new Error(`${path} has no ${missing}: ${JSON.stringify(body)}`)
    answers.set(path, Object.fromEntries(fields.map((field) => [field, body[field]])))
  }
  return { answers, endedJob: job.id, schedule: schedule.id, token }
}

/** Checks that the rows are unchanged, and that the token and the schedule still work. */
export async function checkRows(t: Test, user: ApiUser, stored: StoredData): Promise<void> {
  for (const [path, before] of stored.answers) {
    t.hasStrict((await user.request('GET', path)).body, before, `${path} is unchanged`)
  }
  const headers = { authorization: `Bearer ${stored.token}` }
  const withToken = await fetch(`${user.address}/api/v1/sessions`, { headers })
  t.equal(withToken.status, 200, 'the token works')
  const run = await user.request<JobJson>('POST', `/api/v1/schedules/${stored.schedule}/run`)
  await untilJob(user, run.body.id, { state: 'Finished' })
  t.equal((await jobNow(user, run.body.id)).exitCode, 3, 'the schedule starts its job')
}

/** Checks the output of the ended job, which is in files and so not in a backup. */
export async function checkOutput(t: Test, user: ApiUser, { endedJob }: StoredData): Promise<void> {
  const output = await user.fetch(`/api/v1/jobs/${endedJob}/output`)
  t.equal(await output.text(), OUTPUT, 'the output of the job is unchanged')
}

async function create<T>(user: ApiUser, path: string, wanted: object): Promise<T> {
  const { status, body } = await user.request<T>('POST', path, wanted)
  if (status !== 201) throw new Error(`POST ${path}: ${status} ${JSON.stringify(body)}`)
  return body
}
