import { readFileSync } from 'node:fs'
import type { Writable } from 'node:stream'
import { systemCode } from '../../../errors.ts'
import type { Log } from '../../../log.ts'
import { FrameDecoder, MAX_MESSAGE_BYTES, ProtocolError } from '../../service/frames.ts'
import {
  isFinalStatus,
  matchesJobFilter,
  JOB_OPERATIONS,
  type JobOperation,
} from '../../service/job.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import {
  type Request,
  request as requestSchema,
  type RequestOf,
  type SubmittedJob,
} from '../../service/plugin-requests.ts'
import { API_VERSION, RELOAD_ERROR, REQUEST, RESPONSE } from '../../service/protocol.ts'
import { type PluginResponse, ResponseWriter, jobsResponse, StatusStream } from './responses.ts'
import { type JobRecord, userOf, type JobRequest } from './job-record.ts'
import { Metrics } from './metrics.ts'
import { type OutputSource, OutputStreams } from './output-response.ts'
import { type UsageMeter, UsageStreams } from './usage-streams.ts'

/** How a plugin talks to its Launcher. */
export interface ServerOptions {
  /** The Launcher's requests and the responses to them. */
  readonly stdin: AsyncIterable<Buffer>
  readonly stdout: Writable
  /** Must not write to `stdout`. */
  readonly log: Log
  /** The name of this Launcher cluster. */
  readonly pluginName: string
  /** The time between two reports of metrics, in seconds. Default 0, which means never. */
  readonly metricsIntervalSeconds?: number | undefined
  /** The maximum size of a message in bytes. The default is that of the protocol. */
  readonly maxMessageBytes?: number | undefined
}

export interface ClusterPluginOptions extends ServerOptions {
  /** The only account that may have jobs; undefined if several may. */
  readonly user: string | undefined
  /** The account of the nodes, which cannot have jobs; undefined if nodes use our own account. */
  readonly serverUser: string | undefined
  /** Accounts with a smaller uid are system accounts, which cannot have jobs. */
  readonly minimumUid: number
  /** How many hours ended jobs are kept. The configuration file overrides it. */
  readonly jobExpiryHours: number
  /** The plugin's own configuration file. */
  readonly configFile: string | undefined
}

/** What a plugin does with its jobs. A PluginError becomes the response to the request. */
interface PluginJobs {
  /** Loads all jobs. It is called once, before all other functions. */
  start(): Promise<void>
  /** Gives up the requests that still wait, because the Launcher has gone. */
  abort?(): void
  /** Stops managing the jobs, which keep running. */
  stop(): void
  /** Calls `listener` after each change of a job, until the returned function is called. */
  listen(listener: (job: JobRecord) => void): () => void
  submit(job: SubmittedJob): Promise<JobRecord>
  /** Looks for a job that is not in memory, for plugins whose jobs may be elsewhere. Throws if it cannot tell. */
  recall?(request: JobRequest): Promise<void>
  /** Returns these jobs. Throws a PluginError if a single one does not exist. */
  requested(request: JobRequest): readonly JobRecord[]
  control(
    request: JobRequest & { readonly task?: number | undefined },
    operation: JobOperation,
  ): Promise<void>
  /** Returns a job that the requesting user may see. */
  find(request: JobRequest): JobRecord
  readonly output: OutputSource
  readonly usage: UsageMeter
  network(request: RequestOf<8>): PluginResponse | Promise<PluginResponse>
  clusterInfo(request: RequestOf<9>): PluginResponse | Promise<PluginResponse>
  /** Reads the configuration file again. Throws a PluginConfigError, which changes nothing. */
  reload(): void
}

/** Responds to the requests of a Launcher until they end. Throws a ProtocolError for an invalid request. */
export async function servePlugin(options: ServerOptions, jobs: PluginJobs): Promise<void> {
  const answers = new ResponseWriter({ output: options.stdout })
  const interval = (options.metricsIntervalSeconds ?? 0) * 1000
  const metrics = new Metrics({ responses: answers, interval, log: options.log })
  await new PluginServer({ ...options, jobs, responses: answers, metrics }).run()
}

interface PluginServerDeps extends ServerOptions {
  readonly jobs: PluginJobs
  readonly responses: ResponseWriter
  readonly metrics: Metrics
}

class PluginServer {
  readonly #deps: PluginServerDeps
  readonly #statuses: StatusStream
  readonly #outputs: OutputStreams
  readonly #usages: UsageStreams
  readonly #running = new Set<Promise<void>>()

  constructor(deps: PluginServerDeps) {
    this.#deps = deps
    this.#statuses = new StatusStream(deps)
    this.#outputs = new OutputStreams(deps.responses, deps.jobs.output)
    this.#usages = new UsageStreams(deps.responses, deps.jobs.usage)
  }

  async run(): Promise<void> {
    const { stdin, jobs, metrics, maxMessageBytes: maximum = MAX_MESSAGE_BYTES } = this.#deps
    const decoder = new FrameDecoder({ maximum })
    const unlisten = jobs.listen((job) => {
      this.#track(this.#statuses.send(job))
      if (isFinalStatus(job.status)) this.#track(this.#usages.end(job))
    })
    try {
      for await (const chunk of stdin) {
        for (const message of decoder.decode(chunk)) this.#receive(message)
      }
    } finally {
      this.#outputs.stop()
      jobs.usage.stop()
      jobs.abort?.()
      metrics.stop()
      // Completes the submission of jobs, because otherwise no one would know about them.
      await Promise.all(this.#running)
      unlisten()
      jobs.stop()
    }
  }

  #receive(message: unknown): void {
    const parsed = requestSchema.safeParse(message)
    if (parsed.success) {
      this.#track(this.#handle(parsed.data), parsed.data.requestId)
      return
    }
    const requestId = requestIdOf(message)
    if (requestId === undefined) throw new ProtocolError('a message is not a valid request')
    const failure = invalidRequest(parsed.error.message)
    this.#track(this.#deps.responses.fail(requestId, failure))
  }

  /** Runs `work` in parallel to other requests. If it fails, `requestId` gets an error response. */
  #track(work: Promise<void>, requestId?: number): void {
    const { responses, log } = this.#deps
    const done = work
      .catch((error: unknown) => {
        if (requestId === undefined) throw error
        if (!(error instanceof PluginError)) log.error({ err: error }, 'A request failed')
        return responses.fail(requestId, error)
      })
      .catch((error: unknown) => log.debug({ err: error }, 'Cannot send a response'))
      .finally(() => this.#running.delete(done))
    this.#running.add(done)
  }

  async #handle(request: Request): Promise<void> {
    const { responses, jobs, metrics, pluginName } = this.#deps
    const answer = (fields: PluginResponse) => responses.send(request.requestId, fields)
    if (jobs.recall && 'jobId' in request && request.jobId !== '*') await jobs.recall(request)
    switch (request.messageType) {
      case REQUEST.heartbeat:
        return responses.sendUnrequested({ messageType: RESPONSE.heartbeat })
      case REQUEST.bootstrap:
        checkVersion(request.version.major)
        await jobs.start()
        await answer({ messageType: RESPONSE.bootstrap, version: API_VERSION })
        return metrics.start()
      case REQUEST.submit: {
        const submitted = { ...request.job, user: userOf(request) }
        const job = await metrics.measure(() => jobs.submit(submitted))
        return answer(jobsResponse([job], pluginName, []))
      }
      case REQUEST.get: {
        const found = jobs.requested(request)
        const wanted = found.filter(
          (job) => request.jobId !== '*' || matchesJobFilter(job, request),
        )
        return answer(jobsResponse(wanted, pluginName, request.fields))
      }
      case REQUEST.status:
        if (request.cancel) return this.#statuses.close(request)
        return this.#statuses.open(request, jobs.requested(request))
      case REQUEST.control: {
        const operation = JOB_OPERATIONS[request.operation]
        if (request.jobId === '*' || operation === undefined) throw severalJobs()
        await jobs.control(request, operation)
        return answer({ messageType: RESPONSE.control, operationComplete: true, statusMessage: '' })
      }
      case REQUEST.output:
        return this.#outputs.handle(request)
      case REQUEST.usage:
        if (request.cancel) return this.#usages.close(request)
        return this.#usages.open(request, jobs.find(request))
      case REQUEST.network:
        return answer(await jobs.network(request))
      case REQUEST.clusterInfo:
        return answer(await jobs.clusterInfo(request))
      case REQUEST.loadBalancerNodes:
        return answer({ messageType: RESPONSE.loadBalancerNodes })
      case REQUEST.configReload:
        return answer({ messageType: RESPONSE.configReload, ...reload(jobs) })
    }
  }
}

function checkVersion(major: number): void {
  if (major === API_VERSION.major) return
  const message = `This plugin supports version ${API_VERSION.major} of the API, not ${major}.`
  throw new PluginError(PLUGIN_ERROR.unsupportedVersion, message)
}

function severalJobs(): PluginError {
  return invalidRequest('Name a single job. You cannot control all jobs at once.')
}

function requestIdOf(message: unknown): number | undefined {
  if (typeof message !== 'object' || message === null || !('requestId' in message)) return undefined
  return typeof message.requestId === 'number' ? message.requestId : undefined
}

function reload(jobs: PluginJobs): { readonly errorType: number; readonly errorMessage: string } {
  try {
    jobs.reload()
    return { errorType: RELOAD_ERROR.none, errorMessage: '' }
  } catch (error) {
    if (!(error instanceof PluginConfigError)) throw error
    return { errorType: error.errorType, errorMessage: error.message }
  }
}

export interface PluginConfig {
  readonly jobExpiryHours?: number | undefined
}

/** An invalid configuration. `errorType` is one of RELOAD_ERROR. */
export class PluginConfigError extends Error {
  override readonly name = 'PluginConfigError'
  readonly errorType: number

  constructor(errorType: number, message: string) {
    super(message)
    this.errorType = errorType
  }
}

/**
 * Reads a configuration file in Posit's format: `name=value` on each line, and `#` for comments. A missing file is like
 * an empty one. Unknown names are ignored, because Posit's own Local plugin has more of them. Throws PluginConfigError.
 */
export function readPluginConfig(file: string | undefined): PluginConfig {
  return file === undefined ? {} : parsePluginConfig(readText(file))
}

/** Parses the content of such a file. Throws PluginConfigError. */
export function parsePluginConfig(text: string): PluginConfig {
  const hours = parseSettings(text).get('job-expiry-hours')
  if (hours === undefined) return {}
  const jobExpiryHours = Number(hours)
  if (hours !== '' && jobExpiryHours >= 0 && Number.isFinite(jobExpiryHours))
    return { jobExpiryHours }
  const message = `job-expiry-hours must be a number of at least 0, not “${hours}”.`
  throw new PluginConfigError(RELOAD_ERROR.validate, message)
}

/** Returns all settings of such a file by their names. Throws PluginConfigError. */
export function readSettings(file: string | undefined): ReadonlyMap<string, string> {
  return file === undefined ? new Map() : parseSettings(readText(file))
}

function parseSettings(text: string): ReadonlyMap<string, string> {
  return new Map(text.split('\n').flatMap(readLine))
}

function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return ''
    const message = `Cannot read ${file}: ${systemCode(error) ?? String(error)}.`
    throw new PluginConfigError(RELOAD_ERROR.load, message)
  }
}

function readLine(line: string, index: number): [string, string][] {
  const content = line.trim()
  if (content === '' || content.startsWith('#') || /^\[.*\]$/.test(content)) return []
  const [, name, value] = /^([\w-]+)\s*=\s*(.*)$/.exec(content) ?? []
  if (name !== undefined && value !== undefined) return [[name, value]]
  throw new PluginConfigError(
    RELOAD_ERROR.load,
    `Line ${index + 1} does not have the form name=value.`,
  )
}

export function invalidConfig(message: string): PluginConfigError {
  return new PluginConfigError(RELOAD_ERROR.validate, message)
}
