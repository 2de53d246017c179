import { spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import type { z } from 'zod'
import { errorMessage } from '../../errors.ts'
import { dropOomProtection } from '../../system/linux/oom-score.ts'
import { afterRunning } from '../../system/running-time.ts'
import type { ClusterLog } from './cluster-log.ts'
import { NO_METRICS, type PluginMetrics, type PluginState, withReport } from './launcher-status.ts'
import { type OutputForm, startWithOutputForm } from './output-form.ts'
import { PluginConnection, type PluginRequest } from './plugin-connection.ts'
import { PLUGIN_ERROR, PluginError } from './plugin-error.ts'
import { API_VERSION, type PluginReport, type PluginVersion, RESPONSES } from './protocol.ts'
import { backoff } from '../../system/backoff.ts'

/** The options of a plugin's process. Times are in ms. */
export interface PluginProcessOptions {
  readonly command: string
  readonly args: readonly string[]
  /** The complete environment of the plugin. The default is our own. */
  readonly environment?: NodeJS.ProcessEnv | undefined
  readonly log: ClusterLog
  /** True if the plugin is not part of Atelier. */
  readonly isForeign?: boolean
  /** A plugin that is silent or does not read for three intervals is killed and restarted. 0 means never. Default 5 000. */
  readonly heartbeatInterval?: number | undefined
  /** Default 30 000. */
  readonly requestTimeout?: number | undefined
  /** Default 120 000, like Posit's `bootstrap-timeout-seconds`. */
  readonly bootstrapTimeout?: number | undefined
  /** The maximum size of a message in both directions. Default 5 242 880, like Posit's `max-message-size`. */
  readonly maxMessageBytes?: number | undefined
}

/** A plugin that has run this long, in ms, resets the number of failures. */
const STABLE_AFTER = 10_000
/** How many ms a plugin has to exit after its input has ended. */
const STOP_LIMIT = 3_000
/** How many ms a new plugin has to say that it does not know a job. */
const TRIAL_LIMIT = 10_000

/** Keeps a plugin running: starts it, monitors it with heartbeats, and restarts it with increasing delays. */
export class PluginProcess {
  readonly isForeign: boolean
  readonly #options: PluginProcessOptions
  readonly #stopping = new AbortController()
  readonly #events = new EventEmitter<{ ready: []; exit: [] }>().setMaxListeners(0)
  #spawned: RunningPlugin | undefined
  #running: RunningPlugin | undefined
  #supervision: Promise<void> | undefined
  #starts = 0
  #failures = 0
  #version: PluginVersion | null = null
  #outputForm: OutputForm | undefined
  #problem: string | null = null
  #metrics: PluginMetrics = NO_METRICS

  constructor(options: PluginProcessOptions) {
    this.#options = options
    this.isForeign = options.isForeign ?? false
  }

  /** How the plugin reads the type of output in requests. */
  get outputForm(): OutputForm {
    return this.#outputForm ?? 'numbers'
  }

  get state(): PluginState {
    return {
      isReady: this.#running !== undefined,
      version: this.#version,
      failures: this.#failures,
      restarts: Math.max(0, this.#starts - 1),
      problem: this.#problem,
      metrics: this.#metrics,
    }
  }

  /** Starts the plugin and keeps it running. Throws if the first start fails. */
  async start(): Promise<void> {
    const first = await this.#launch()
    this.#supervision = this.#supervise(first)
  }

  /** Keeps the plugin running, with as many attempts as necessary. */
  keepStarting(): void {
    this.#supervision = this.#supervise(undefined)
  }

  /** Stops the plugin. Its jobs keep running. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    const spawned = this.#spawned
    if (spawned !== undefined) {
      spawned.finish()
      const cancel = afterRunning(STOP_LIMIT, () => spawned.kill())
      await spawned.gone
      cancel()
    }
    await this.#supervision
  }

  /** Calls `listener` after each successful start of the plugin. */
  onReady(listener: () => void): void {
    this.#events.on('ready', listener)
  }

  /** Calls `listener` each time that a plugin which was ready exits without our request. */
  onExit(listener: () => void): void {
    this.#events.on('exit', listener)
  }

  /** Waits until the plugin is ready. Throws if `signal` is aborted. */
  async ready(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    if (this.#running === undefined) await once(this.#events, 'ready', { signal })
  }

  /**
   * Returns the response to a request. Throws a PluginError like PluginConnection, and at once if the plugin is
   * unavailable.
   */
  async request<S extends z.ZodType>(fields: PluginRequest, schema: S): Promise<z.output<S>> {
    const timeout = this.#options.requestTimeout ?? 30_000
    return this.connection.request(fields, schema, timeout)
  }

  /** The connection to the plugin, for streams. Throws a PluginError if the plugin is unavailable. */
  get connection(): PluginConnection {
    if (this.#running !== undefined) return this.#running.connection
    const problem = this.#problem === null ? '' : `: ${this.#problem}`
    throw new PluginError(PLUGIN_ERROR.pluginRestarted, `the plugin is restarting${problem}`)
  }

  async #supervise(first: RunningPlugin | undefined): Promise<void> {
    const { signal } = this.#stopping
    let running = first ?? (await this.#tryToLaunch())
    while (!signal.aborted) {
      if (running !== undefined) {
        const startedAt = performance.now()
        const reason = await running.gone
        if (signal.aborted) return
        if (performance.now() - startedAt > STABLE_AFTER) this.#failures = 0
        this.#options.log.warn({ reason }, 'The plugin exited; restarting it')
        this.#events.emit('exit')
      }
      await delay(restartDelay(this.#failures++), undefined, { signal }).catch(() => {})
      if (signal.aborted) return
      running = await this.#tryToLaunch()
    }
  }

  async #tryToLaunch(): Promise<RunningPlugin | undefined> {
    try {
      return await this.#launch()
    } catch (error) {
      this.#options.log.error({ err: error }, 'Cannot start the plugin')
      return undefined
    }
  }

  async #launch(): Promise<RunningPlugin> {
    this.#starts++
    const { log, heartbeatInterval = 5_000 } = this.#options
    const isFormUnknown = this.isForeign && this.#outputForm === undefined
    const running = await (isFormUnknown ? this.#spawnAndFindForm() : this.#spawn())
    this.#running = running
    this.#problem = null
    const onSilence = () =>
      log.warn({ heartbeatInterval }, 'The plugin does not respond; killing it')
    if (heartbeatInterval > 0) watchHeart(running, { interval: heartbeatInterval, onSilence })
    this.#events.emit('ready')
    return running
  }

  async #spawnAndFindForm(): Promise<RunningPlugin> {
    const unanswered: readonly number[] = [PLUGIN_ERROR.pluginRestarted, PLUGIN_ERROR.timeout]
    const { plugin, form } = await startWithOutputForm({
      start: () => this.#spawn(),
      responds: ({ connection }, request) =>
        connection.request(request, RESPONSES.output, TRIAL_LIMIT).then(
          () => true,
          (error: unknown) => error instanceof PluginError && !unanswered.includes(error.errorCode),
        ),
      kill: killPlugin,
    })
    this.#outputForm = form
    return plugin
  }

  /** Returns a new process that has responded to the bootstrap request. */
  async #spawn(): Promise<RunningPlugin> {
    this.#stopping.signal.throwIfAborted()
    const { bootstrapTimeout = 120_000 } = this.#options
    const onReport = (report: Parameters<typeof withReport>[1]) =>
      void (this.#metrics = withReport(this.#metrics, report))
    const running = spawnPlugin({ ...this.#options, onReport })
    this.#spawned = running
    void running.gone.then((reason) => {
      if (this.#running === running) this.#running = undefined
      this.#problem = reason
    })
    try {
      this.#version = await bootstrap(running, bootstrapTimeout)
      this.#stopping.signal.throwIfAborted()
    } catch (error) {
      await killPlugin(running)
      this.#problem = errorMessage(error)
      throw error
    }
    return running
  }
}

async function killPlugin(running: RunningPlugin): Promise<void> {
  running.kill()
  await running.gone
}

/**
 * Returns the delay in ms before a restart after `failures` consecutive restarts: 100 ms, doubled each time, at most 30
 * s.
 */
export function restartDelay(failures: number): number {
  return backoff(failures, 100, 30_000)
}

interface SpawnOptions {
  readonly command: string
  readonly args: readonly string[]
  /** The complete environment. The default is our own. */
  readonly environment?: NodeJS.ProcessEnv | undefined
  /** Default MAX_MESSAGE_BYTES. */
  readonly maxMessageBytes?: number | undefined
  readonly onReport: (report: PluginReport) => void
  readonly log: ClusterLog
}

interface RunningPlugin {
  readonly connection: PluginConnection
  /** Ends the plugin's input, which asks the plugin to exit. */
  finish(): void
  kill(): void
  /** Resolves with the reason after the process has exited. */
  readonly gone: Promise<string>
}

/** Starts a plugin, and kills it if it violates the protocol. */
function spawnPlugin(options: SpawnOptions): RunningPlugin {
  const { command, args, environment, maxMessageBytes, onReport, log } = options
  const env = environment === undefined ? {} : { env: environment }
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'], ...env })
  // Plugins run programs as users, and those of other makers would pass the Launcher's protection on.
  if (child.pid !== undefined) dropOomProtection(child.pid)
  const connection = new PluginConnection({
    input: child.stdin,
    maximum: maxMessageBytes,
    onReport,
  })
  let reason: string | undefined
  const gone = new Promise<string>((resolve) => {
    const end = (how: string) => {
      reason ??= how
      connection.close(reason)
      resolve(reason)
    }
    child.once('error', (error) => end(`the plugin cannot run: ${error.message}`))
    child.once('exit', (code, signal) => end(`the plugin exited with ${signal ?? `code ${code}`}`))
  })
  connection.read(child.stdout).catch((error: unknown) => {
    reason ??= errorMessage(error)
    log.debug({ reason }, 'The plugin violated the protocol')
    child.kill('SIGKILL')
  })
  return {
    connection,
    gone,
    finish: () => child.stdin.end(),
    kill: () => child.kill('SIGKILL'),
  }
}

/** Negotiates the API version. Throws a PluginError if the plugin refuses or has another major version. */
async function bootstrap({ connection }: RunningPlugin, timeout: number): Promise<PluginVersion> {
  const { version } = await connection.bootstrap(API_VERSION, RESPONSES.bootstrap, timeout)
  if (version.major === API_VERSION.major) return version
  throw new PluginError(
    PLUGIN_ERROR.unsupportedVersion,
    `the plugin uses version ${version.major} of the API instead of ${API_VERSION.major}`,
  )
}

/** Sends heartbeats. If the plugin is silent for three intervals, it calls `onSilence` and kills the plugin. */
function watchHeart(
  running: RunningPlugin,
  { interval, onSilence }: { interval: number; onSilence: () => void },
): void {
  const timer = setInterval(() => {
    if (running.connection.silence > 3 * interval) {
      onSilence()
      running.kill()
    } else {
      running.connection.heartbeat()
    }
  }, interval)
  void running.gone.then(() => clearInterval(timer))
}
