import { join } from 'node:path'
import { isFinalJob } from '../../../src/jobs/workbench-job.ts'
import type { SeenRun } from '../history.ts'
import type { Random } from '../random.ts'
import type { Witness } from '../site/witness.ts'
import { type Client, seenJob } from './client.ts'
import { submitPipeline } from './pipeline.ts'

interface UserJobsDeps {
  readonly client: Client
  readonly random: Random
  readonly home: string
  readonly witness: Witness
}

/** What a simulated user does with jobs. */
export class UserJobs {
  readonly #deps: UserJobsDeps
  /** The ids of the acknowledged jobs by their mark. */
  readonly #ids = new Map<string, string>()
  /** The marks of the jobs whose end the user has not read yet. */
  readonly #open = new Set<string>()
  /** The ids of the steps of pipelines. */
  readonly #steps: string[] = []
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
    if (random.chance(2)) return this.#submitPipeline()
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

  /** Returns true if no pipeline can continue. A step stays behind a sweep that a fault has ended. */
  async havePipelinesSettled(): Promise<boolean> {
    const steps = await Promise.all(
      this.#steps.map((id) => this.#deps.client.request<SeenRun>('GET', `/api/v1/jobs/${id}`)),
    )
    const isBlocked = ({ reason }: SeenRun) =>
      /did not succeed|is lost|left the history/.test(reason ?? '')
    return steps.every(
      ({ status, body }) =>
        status === 404 || (status === 200 && (isFinalJob(body.state) || isBlocked(body))),
    )
  }

  async #submitPipeline(): Promise<void> {
    const { client, witness } = this.#deps
    const name = `pipeline-${client.user}-${++this.#count}`
    const post = async (path: string, body: object) => {
      const headers = { 'idempotency-key': `${name}-${path.slice(1)}` }
      const response = await client.request<{ id: string }>('POST', `/api/v1${path}`, {
        body,
        headers,
      })
      return response.status === 201 ? response.body.id : undefined
    }
    const step = await submitPipeline(post, witness, name)
    if (step !== undefined) this.#steps.push(step)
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
        body: {
          name: mark,
          script: join(home, 'job.sh'),
          args: [witness.file, mark, String(lines)],
        },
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
