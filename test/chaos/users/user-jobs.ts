import { join } from 'node:path'
import { isFinalJob } from '../../../src/jobs/workbench-job.ts'
import type { SeenRun } from '../history.ts'
import type { Random } from '../random.ts'
import { type Client, seenJob } from './client.ts'

interface UserJobsDeps {
  readonly client: Client
  readonly random: Random
  readonly home: string
  /** The file to which jobs report. */
  readonly witness: string
}

/** What a simulated user does with jobs. */
export class UserJobs {
  readonly #deps: UserJobsDeps
  /** The ids of the acknowledged jobs by their mark. */
  readonly #ids = new Map<string, string>()
  /** The marks of the jobs whose end the user has not read yet. */
  readonly #open = new Set<string>()
  #count = 0
  /** A submission without a clear answer. The user repeats it with the same key. */
  #unanswered: { readonly mark: string; readonly lines: number } | undefined

  constructor(deps: UserJobsDeps) {
    this.#deps = deps
  }

  /** Submits, reads or stops a job, or does nothing. */
  async act(): Promise<void> {
    const { client, random } = this.#deps
    if (this.#unanswered !== undefined || random.chance(15)) return this.#submit()
    if (this.#open.size === 0 || random.chance(50)) return
    const mark = random.pick([...this.#open])
    if (random.chance(95)) return void (await this.#read(mark))
    const path = `/jobs/${this.#ids.get(mark)}/stop`
    await client.change({ action: 'stop-job', target: mark }, 'POST', path, { body: {} })
  }

  /** Reads the jobs that had not ended, or all jobs. Returns true if each has ended or is unknown. */
  async readJobs(which: 'open' | 'all'): Promise<boolean> {
    let isOver = true
    for (const mark of which === 'all' ? this.#ids.keys() : this.#open) {
      if (!(await this.#read(mark))) isOver = false
    }
    return isOver
  }

  async #submit(): Promise<void> {
    const { client, random, home, witness } = this.#deps
    const { mark, lines } = (this.#unanswered ??= {
      mark: `job-${client.user}-${++this.#count}`,
      lines: random.pick([1, 10, 50, 150, 300]),
    })
    const { status, body } = await client.change<SeenRun>(
      { action: 'submit', target: mark, lines },
      'POST',
      '/jobs',
      {
        body: { name: mark, script: join(home, 'job.sh'), args: [witness, mark, String(lines)] },
        headers: { 'idempotency-key': mark },
      },
    )
    if (status > 0 && status < 500) this.#unanswered = undefined
    if (status !== 201) return
    this.#ids.set(mark, body.id)
    this.#open.add(mark)
  }

  async #read(mark: string): Promise<boolean> {
    const { client } = this.#deps
    const { user, recorder } = client
    const path = `/api/v1/jobs/${this.#ids.get(mark)}`
    // The state first, because the output must be whole from the moment at which the job is shown as ended.
    const { status, body } = await client.request<SeenRun>('GET', path)
    if (status === 404) recorder.add('job-read', { user, mark })
    if (status !== 200) return status === 404
    const text = await client.request<string>('GET', `${path}/output`)
    const output = text.status === 200 && { output: text.body }
    recorder.add('job-read', { user, mark, job: seenJob(body), ...output })
    const isOver = isFinalJob(body.state) && output !== false
    if (isOver) this.#open.delete(mark)
    return isOver
  }
}
