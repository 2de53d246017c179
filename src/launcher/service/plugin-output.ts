import { runningTime } from '../../system/running-time.ts'
import type { ClusterLog } from './cluster-log.ts'
import { fromWholeCharacter } from './frames.ts'
import type { JoinedOutput } from './joined-output.ts'
import { type LiveStream, mapStream } from './live-stream.ts'
import { PLUGIN_ERROR, PluginError } from './plugin-error.ts'
import type { PluginProcess } from './plugin-process.ts'
import { outputRequest, type RequestedJob } from './plugin-requests.ts'
import { type OutputType, RESPONSES } from './protocol.ts'

/** If a plugin sends the whole output, a pause of this many ms means that it has sent everything so far. */
const QUIET_AFTER = 500
/** The maximum time to read from a plugin that does not pause, in ms. */
const MAX_READ_MS = 5_000
/** A plugin that exits `times` in a row `within` these ms of a request for output gets no such request for `pause` ms. */
const CRASHES = { times: 3, within: 5_000, pause: 300_000 }

export interface WantedOutput {
  readonly type: OutputType
  /** Whether the reader understands joined pieces. */
  readonly joins: boolean
}

interface PluginOutputDeps {
  readonly plugin: Pick<PluginProcess, 'connection' | 'isForeign' | 'outputForm' | 'onExit'>
  readonly log: ClusterLog
}

/**
 * Reads the output of jobs from a plugin. Nodes repeat a request for output until it succeeds. A plugin that crashes at each
 * one could then never report how its jobs end, so these requests pause.
 */
export class PluginOutput {
  readonly #deps: PluginOutputDeps
  #requestedAt = -Infinity
  #crashes = 0
  #pausedUntil = -Infinity

  constructor(deps: PluginOutputDeps) {
    this.#deps = deps
    if (deps.plugin.isForeign) deps.plugin.onExit(() => this.#noteExit())
  }

  /** Streams a job's output from the beginning until the job ends. Throws a PluginError. */
  stream(job: RequestedJob, { type, joins }: WantedOutput): LiveStream<JoinedOutput> {
    const isJoined = joins && !this.#deps.plugin.isForeign
    return mapStream(
      this.#open(job, { type, ...(isJoined && { joins: true }) }),
      ({ output, outputType, parts }): JoinedOutput | undefined =>
        output === ''
          ? undefined
          : { type: outputType, output, ...(isJoined && parts && { parts }) },
    )
  }

  /**
   * Returns the last `bytes` of a job's output so far. Our own plugins support this directly. For others, this reads the
   * whole output until it pauses, for at most five seconds. Throws a PluginError.
   */
  async tail(job: RequestedJob, bytes: number, discard?: true): Promise<string> {
    const answers = this.#open(job, { tailBytes: bytes, discard })
    let tail = ''
    let quiet: NodeJS.Timeout | undefined
    const late = setTimeout(() => answers.destroy(), MAX_READ_MS)
    try {
      for await (const { output } of answers) {
        // The first answer may take longer, for example from the log of a pod.
        quiet = quiet?.refresh() ?? setTimeout(() => answers.destroy(), QUIET_AFTER)
        const written = Buffer.from(tail + output)
        tail = fromWholeCharacter(written.subarray(-bytes)).toString('utf8')
      }
    } catch (error) {
      if (!isPremature(error)) throw error
    } finally {
      clearTimeout(quiet)
      clearTimeout(late)
    }
    return tail
  }

  /** Lets one of our own plugins delete its copy of an ended job's output. Others would send the whole output again. */
  async discard(job: RequestedJob): Promise<void> {
    if (!this.#deps.plugin.isForeign) await this.tail(job, 1, true)
  }

  #open(job: RequestedJob, wanted: Parameters<typeof outputRequest>[1]) {
    const { connection, outputForm: form } = this.#deps.plugin
    if (runningTime() < this.#pausedUntil) {
      throw new PluginError(
        PLUGIN_ERROR.pluginRestarted,
        'the plugin crashes at requests for output',
      )
    }
    this.#requestedAt = runningTime()
    return connection.stream(outputRequest(job, { ...wanted, form }), RESPONSES.output)
  }

  #noteExit(): void {
    this.#crashes = runningTime() - this.#requestedAt < CRASHES.within ? this.#crashes + 1 : 0
    this.#requestedAt = -Infinity
    if (this.#crashes < CRASHES.times) return
    this.#pausedUntil = runningTime() + CRASHES.pause
    const text = 'The plugin crashes when it is asked for output; jobs continue without output'
    this.#deps.log.error({ retryInSeconds: CRASHES.pause / 1000 }, text)
  }
}

function isPremature(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ERR_STREAM_PREMATURE_CLOSE'
}
