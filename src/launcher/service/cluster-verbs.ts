import type { ClusterJobs } from './cluster-jobs.ts'
import type { ClusterLog } from './cluster-log.ts'
import type { ClusterInfo } from './job-schemas.ts'
import {
  isFinalStatus,
  type Job,
  type JobNetwork,
  type JobOperation,
  type JobPort,
  type JobQuery,
  type JobUsage,
  type User,
} from './job.ts'
import { EVENTS, type LiveStream, mapStream, StreamQueue } from './live-stream.ts'
import { PLUGIN_ERROR, PluginError } from './plugin-error.ts'
import { PluginOutput, type WantedOutput } from './plugin-output.ts'
import type { PluginProcess } from './plugin-process.ts'
import {
  clusterInfoRequest,
  controlRequest,
  networkRequest,
  portsRequest,
  usageRequest,
} from './plugin-requests.ts'
import { RESPONSES } from './protocol.ts'
import type { JoinedOutput } from './joined-output.ts'

/** The operations on the jobs of one Launcher cluster, on behalf of a user. Throws the plugin's PluginErrors. */
export class ClusterVerbs {
  readonly #plugin: PluginProcess
  readonly #jobs: ClusterJobs
  readonly #output: PluginOutput
  readonly #log: ClusterLog

  constructor(deps: { plugin: PluginProcess; jobs: ClusterJobs; log: ClusterLog }) {
    this.#plugin = deps.plugin
    this.#jobs = deps.jobs
    this.#output = new PluginOutput(deps)
    this.#log = deps.log
  }

  async info(user: User): Promise<ClusterInfo> {
    const answer = await this.#plugin.request(clusterInfoRequest(user), RESPONSES.clusterInfo)
    const { messageType: _, requestId: __, responseId: ___, ...info } = answer
    return info
  }

  /** Controls a job. Resolves when the operation has completed or started. */
  async control(user: User, id: string, operation: JobOperation, task?: number): Promise<void> {
    const request = controlRequest(await this.#jobs.own(user, id), operation, task)
    const answer = await this.#plugin.request(request, RESPONSES.control)
    if (!answer.operationComplete) {
      throw new PluginError(PLUGIN_ERROR.controlFailure, answer.statusMessage)
    }
  }

  async network(user: User, id: string): Promise<JobNetwork> {
    const request = networkRequest(await this.#jobs.own(user, id))
    const { host, ipAddresses, endpoints } = await this.#plugin.request(request, RESPONSES.network)
    const socket = endpoints.find((endpoint) => endpoint.startsWith('unix:'))
    return { host, ipAddresses, socket: socket?.slice('unix:'.length) ?? null }
  }

  /**
   * Returns the ports on which a running job listens now. Throws a PluginError with code 1 if the plugin does not
   * support this.
   */
  async ports(user: User, id: string): Promise<readonly JobPort[]> {
    const request = portsRequest(await this.#jobs.own(user, id))
    const { ports } = await this.#plugin.request(request, RESPONSES.network)
    if (ports) return ports
    throw new PluginError(
      PLUGIN_ERROR.notSupported,
      'The Launcher cluster of this session does not support web apps.',
    )
  }

  /** Returns the last `bytes` of the job's output. */
  async tail(user: User, id: string, bytes: number): Promise<string> {
    return this.#output.tail(await this.#jobs.own(user, id), bytes)
  }

  async discardOutput(user: User, id: string): Promise<void> {
    await this.#output.discard(await this.#jobs.own(user, id))
  }

  /** Streams the job's output from the beginning until the job ends. */
  async output(user: User, id: string, wanted: WantedOutput): Promise<LiveStream<JoinedOutput>> {
    await this.#jobs.get(user, id)
    return this.#output.stream(await this.#jobs.own(user, id), wanted)
  }

  /**
   * Streams the resource usage of a running job until it ends. Throws a PluginError with code 6 if the job is not
   * running.
   */
  async usageOf(user: User, id: string): Promise<LiveStream<JobUsage>> {
    const job = await this.#jobs.get(user, id)
    if (job.status !== 'Running') {
      throw new PluginError(PLUGIN_ERROR.jobNotRunning, 'The job is not running.')
    }
    const request = usageRequest(await this.#jobs.own(user, id))
    return mapStream(this.#plugin.connection.stream(request, RESPONSES.usage), (answer) =>
      answer.complete ? undefined : toUsage(job.id, answer),
    )
  }

  /**
   * Streams the resource usage of all running jobs of a user, without end. Jobs are added when they start to run, and
   * again after a restart of the plugin. Throws like `watch`.
   */
  async usage(user: User, { waits = false } = {}): Promise<LiveStream<JobUsage>> {
    const measured = new Map<string, LiveStream<UsageResponse>>()
    const measure = async (job: Job) => {
      if (job.status !== 'Running' || measured.has(job.id)) return
      const requested = this.#jobs.requested(user, job.id)
      try {
        const answers = this.#plugin.connection.stream(usageRequest(requested), RESPONSES.usage)
        measured.set(job.id, answers)
        for await (const answer of answers) {
          if (!answer.complete) queue.push(toUsage(requested.qualifiedId, answer))
        }
      } catch (error) {
        this.#log.debug({ err: error, job: job.id }, 'Cannot measure the resource usage of a job')
      }
      measured.delete(job.id)
    }
    const unlisten = this.#jobs.listenOwn(user, (job) => void measure(job))
    const end = () => {
      unlisten()
      for (const answers of measured.values()) answers.destroy()
    }
    const queue = new StreamQueue<JobUsage>(end, { most: EVENTS })
    try {
      for (const job of await this.#present(user, { waits, statuses: ['Running'] })) {
        void measure(job)
      }
    } catch (error) {
      queue.stream.destroy()
      throw error
    }
    return queue.stream
  }

  /**
   * Streams all jobs of a user, then each change, without end. It throws if the plugin is unavailable. With
   * `waits`, it waits for the plugin instead, and sends all jobs again after each start of the plugin.
   */
  async watch(user: User, { waits = false } = {}): Promise<LiveStream<Job>> {
    const early: Job[] = []
    let send = (job: Job): unknown => early.push(job)
    const unlisten = this.#jobs.listenOwn(user, (job) => send(job))
    const queue = new StreamQueue<Job>(unlisten, { most: EVENTS })
    try {
      const present = await this.#present(user, { waits })
      send = (job) => queue.push(this.#jobs.qualified(job))
      for (const job of [...present, ...early]) send(job)
    } catch (error) {
      queue.stream.destroy()
      throw error
    }
    return queue.stream
  }

  /** Streams the current state of a job and each change until the job ends. */
  async follow(user: User, id: string): Promise<LiveStream<Job>> {
    const queue = new StreamQueue<Job>(() => unlisten(), { most: EVENTS })
    const send = (job: Job) => {
      queue.push(job)
      if (isFinalStatus(job.status)) queue.end()
    }
    const unlisten = this.#jobs.listenOwn(user, (job) => {
      if (job.id === id) send(this.#jobs.qualified(job))
    })
    try {
      send(await this.#jobs.get(user, id))
    } catch (error) {
      queue.stream.destroy()
      throw error
    }
    return queue.stream
  }

  async #present(
    user: User,
    { waits, ...query }: JobQuery & { waits: boolean },
  ): Promise<readonly Job[]> {
    try {
      return await this.#jobs.listOwn(user, query)
    } catch (error) {
      if (waits && error instanceof PluginError) return []
      throw error
    }
  }
}

type UsageResponse = (typeof RESPONSES.usage)['_output']

/** Converts a plugin's report on a job to our units. */
function toUsage(id: string, response: UsageResponse): JobUsage {
  return {
    id,
    cpuPercent: response.cpuPercent,
    cpuSeconds: response.cpuTime,
    residentBytes: Math.round(response.residentMemory * 1024 * 1024),
    virtualBytes: Math.round(response.virtualMemory * 1024 * 1024),
    terminalPrograms: response.terminalPrograms ?? null,
    ...(response.gpuPercent !== undefined && { gpuPercent: response.gpuPercent }),
    ...(response.heldBytes !== undefined && { heldBytes: response.heldBytes }),
    ...(response.peakBytes !== undefined && { peakBytes: response.peakBytes }),
    ...(response.memoryKills && { memoryKills: response.memoryKills }),
    ...(response.workingPrograms && { workingPrograms: response.workingPrograms }),
  }
}
