import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import type { SignInWait } from '../../src/api/sign-in/sign-in-wait.ts'
import { isFinalJob, type JobState } from '../../src/jobs/workbench-job.ts'
import type { HallMeasurements } from './hall-result.ts'
import type { PrivateCluster } from './private-cluster.ts'

/** All students begin within this time. */
const ARRIVAL_MS = 1000
const POLL_INTERVAL_MS = 1000

/** The script that each student submits. It must be in every new home. */
export const SCRIPT = 'homework.sh'

type Headers = Readonly<Record<string, string>>

interface Student {
  readonly headers: Headers
  readonly script: string
}

interface Submission extends Student {
  readonly job: string
}

/** Lets new students sign in and submit a job, and then submit a second job at the same moment. Repeats no request. */
export class LectureHall {
  readonly #cluster: PrivateCluster
  readonly #homes: string
  readonly #errors: string[] = []
  #longestMs = 0

  constructor(cluster: PrivateCluster, homes: string) {
    this.#homes = homes
    this.#cluster = cluster
  }

  async run(size: number): Promise<HallMeasurements> {
    const names = Array.from({ length: size }, (_, index) => `student-${size}-${index}`)
    const first = await this.#allAtOnce(names, async (name) =>
      this.#submit(await this.#signIn(name)),
    )
    const second = await this.#allAtOnce(first.students, (student) => this.#submit(student))
    return {
      size,
      firstJobSeconds: first.seconds,
      secondJobSeconds: second.seconds,
      longestRequestSeconds: this.#longestMs / 1000,
      errors: this.#errors,
    }
  }

  /** Measures the time until all have submitted their job. Then waits for the jobs, so that they do not slow the next step. */
  async #allAtOnce<T>(items: readonly T[], submit: (item: T) => Promise<Submission>) {
    const began = performance.now()
    const results = await Promise.all(
      items.map(async (item, index) => {
        await delay((ARRIVAL_MS * index) / items.length)
        return submit(item).catch((error: unknown) => this.#record(error))
      }),
    )
    const seconds = (performance.now() - began) / 1000
    const students = results.filter((student) => student !== undefined)
    for (const student of students)
      await this.#awaitJob(student).catch((error: unknown) => this.#record(error))
    return { students, seconds }
  }

  async #signIn(name: string): Promise<Student> {
    const proxied = { 'x-atelier-user': name, 'x-atelier-proxy-secret': this.#cluster.proxySecret }
    let response = await this.#send('POST', '/sign-in/proxied?queue=true', proxied)
    while (response.status === 202) {
      const { node, ticket } = JSON.parse(response.body) as SignInWait
      response = await this.#send('POST', `/sign-in/queue?node=${node}`, proxied, { ticket })
    }
    const headers = { cookie: response.cookie }
    await this.#send('GET', '/me', headers)
    return { headers, script: join(this.#homes, name, SCRIPT) }
  }

  async #submit({ headers, script }: Student): Promise<Submission> {
    const { body } = await this.#send('POST', '/jobs', headers, { script })
    return { headers, script, job: (JSON.parse(body) as { id: string }).id }
  }

  async #awaitJob({ headers, job }: Submission): Promise<void> {
    for (;;) {
      const { body } = await this.#send('GET', `/jobs/${job}`, headers)
      const { state, exitCode } = JSON.parse(body) as { state: JobState; exitCode: number | null }
      if (exitCode === 0) return
      if (isFinalJob(state)) throw new Error(`The job has not succeeded: ${body}`)
      await delay(POLL_INTERVAL_MS)
    }
  }

  async #send(method: string, path: string, headers: Headers, json?: object) {
    const began = performance.now()
    const sent = request({
      host: '127.0.0.1',
      port: this.#cluster.servers[0]?.port,
      method,
      path: `/api/v1${path}`,
      headers: { ...headers, ...(json && { 'content-type': 'application/json' }) },
      agent: false,
    })
    const [response] = (await once(sent.end(JSON.stringify(json)), 'response')) as [IncomingMessage]
    const body = await text(response)
    this.#longestMs = Math.max(this.#longestMs, performance.now() - began)
    const { statusCode: status = 0 } = response
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${body}`)
    return { status, body, cookie: response.headers['set-cookie']?.[0]?.split(';')[0] ?? '' }
  }

  #record(error: unknown): undefined {
    this.#errors.push(String(error))
  }
}
