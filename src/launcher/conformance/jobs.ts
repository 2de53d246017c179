import { setTimeout as delay } from 'node:timers/promises'
import { JOB_OPERATIONS, isFinalStatus, type JobOperation } from '../service/job.ts'
import { PLUGIN_ERROR } from '../service/plugin-error.ts'
import { REQUEST } from '../service/protocol.ts'
import { controlResponse, jobsResponse, type ReportedJob } from './responses.ts'
import type { Bench } from './bench.ts'
import type { Conversation } from './conversation.ts'
import { parseResponse, errorIn, type Message, type ConformanceRequest } from './message.ts'
import { CheckFailure, expect } from './verdict.ts'

/** The time between two requests for the state of a job, in ms. */
const ASK_EVERY = 100

/** A job that runs until it is stopped, or for five minutes if the plugin fails to stop it. */
export const LONG = 'exec sleep 300'

/** Submits and queries jobs with the bench's account. */
export class Jobs {
  readonly #deps
  readonly #submitted = new Set<string>()

  constructor(deps: { bench: Bench; plugin: Conversation }) {
    this.#deps = deps
  }

  /** Returns the request that submits a job for /bin/sh. `more` contains additional fields of the job. */
  submission(script: string, more: object = {}): ConformanceRequest {
    const { user, mark, pluginName, image } = this.#deps.bench
    const job = {
      user,
      name: 'check',
      cluster: pluginName,
      exe: '/bin/sh',
      args: ['-c', script],
      workingDirectory: '/',
      environment: [],
      tags: [mark],
      ...(image === undefined ? {} : { container: { image } }),
      ...more,
    }
    return { messageType: REQUEST.submit, ...this.#asUser, job }
  }

  /** Submits a job for /bin/sh. Throws CheckFailure unless the response has exactly one job. */
  async submit(script: string, more: object = {}): Promise<ReportedJob> {
    const answer = await this.#deps.plugin.request(this.submission(script, more), 'a submission')
    return this.accepted(answer)
  }

  /** Returns the job in the response to a submission. The job is stopped after the check. */
  accepted(answer: Message): ReportedJob {
    const { jobs } = parseResponse(answer, jobsResponse, 'the state of a submitted job')
    const [job, ...others] = jobs
    expect(
      job !== undefined && others.length === 0,
      'The response to a submission must contain exactly one job.',
    )
    this.#submitted.add(job.id)
    return job
  }

  /** Submits a job and waits until it is running. */
  async running(script = LONG, more: object = {}): Promise<ReportedJob> {
    const { id } = await this.submit(script, more)
    return this.reaches(id, 'Running')
  }

  /** Submits a short job and waits until it has begun. A cluster may report its end before a request sees it run. */
  async begun(script: string): Promise<ReportedJob> {
    const { id } = await this.submit(script)
    return this.reaches(id, 'Running', 'Finished')
  }

  /** Submits a job and waits until it has ended. */
  async ended(script: string, more: object = {}): Promise<ReportedJob> {
    const { id } = await this.submit(script, more)
    return this.final(id)
  }

  async get(id: string): Promise<ReportedJob> {
    const answer = await this.request(REQUEST.get, id)
    const { jobs } = parseResponse(answer, jobsResponse, 'the state of a job')
    const [job] = jobs
    expect(job !== undefined, `The response to a request for the job ${id} contains no job.`)
    expect(
      job.id === id,
      `In response to a request for the job ${id}, the plugin returned ${job.id}.`,
    )
    return job
  }

  /** Waits until a job has this status. Throws CheckFailure if it ends with another one. */
  async reaches(
    id: string,
    status: ReportedJob['status'],
    orLater?: ReportedJob['status'],
  ): Promise<ReportedJob> {
    return this.#when(id, `the status ${status} of a job`, (job) => {
      if (job.status === status || job.status === orLater) return true
      if (!isFinalStatus(job.status)) return false
      const { statusMessage = '', exitCode } = job
      const about = [statusMessage, exitCode === undefined ? '' : `exit code ${exitCode}`]
      const more = about.filter((text) => text !== '').join(', ')
      throw new CheckFailure(`A job should be ${status}, but is ${job.status} (${more}).`)
    })
  }

  /** Waits until a job has a final status. */
  async final(id: string): Promise<ReportedJob> {
    return this.#when(id, 'the end of a job', ({ status }) => isFinalStatus(status))
  }

  /** Controls a job. Throws CheckFailure unless it succeeds, and NotSupported if the plugin reports that. */
  async control(id: string, operation: JobOperation): Promise<void> {
    const answer = parseResponse(
      await this.tryControl(id, operation),
      controlResponse,
      `the result of the operation ${operation}`,
    )
    const { operationComplete, statusMessage = '' } = answer
    expect(operationComplete, `The operation ${operation} did not complete: “${statusMessage}”`)
  }

  async tryControl(id: string, operation: JobOperation): Promise<Message> {
    return this.request(REQUEST.control, id, { operation: JOB_OPERATIONS.indexOf(operation) })
  }

  /** Returns a request about a job. */
  about(messageType: number, jobId: string, more: object = {}): ConformanceRequest {
    return { messageType, ...this.#asUser, jobId, encodedJobId: jobId, ...more }
  }

  /** Sends a request about a job and returns the first response. */
  async request(messageType: number, jobId: string, more: object = {}): Promise<Message> {
    const what = `request ${messageType} about ${jobId === '*' ? 'all jobs' : 'a job'}`
    return this.#deps.plugin.request(this.about(messageType, jobId, more), what)
  }

  /** Kills the submitted jobs that are still running, if the plugin supports it. */
  async clear(): Promise<void> {
    for (const id of this.#submitted) {
      if (this.#deps.plugin.ending !== undefined) return
      const answer = await this.tryControl(id, 'kill')
      if (errorIn(answer)?.errorCode === PLUGIN_ERROR.invalidJobState) {
        const { status } = await this.get(id)
        if (status === 'Pending') await this.tryControl(id, 'cancel')
      }
    }
  }

  get #asUser(): object {
    return { username: this.#deps.bench.user, requestUsername: this.#deps.bench.user }
  }

  async #when(id: string, what: string, isIt: (job: ReportedJob) => boolean): Promise<ReportedJob> {
    const deadline = performance.now() + this.#deps.bench.timeout
    for (;;) {
      const job = await this.get(id)
      if (isIt(job)) return job
      const seconds = this.#deps.bench.timeout / 1000
      expect(
        performance.now() < deadline,
        `Timed out after ${seconds} s while waiting for ${what}, which is ${job.status}.`,
      )
      await delay(ASK_EVERY)
    }
  }
}
