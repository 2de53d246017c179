import { type ChildProcess, fork } from 'node:child_process'
import { closeSync, mkdirSync, openSync, renameSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { type Config, dataPaths } from '../config.ts'
import type { Log } from '../log.ts'
import { afterRunning } from '../system/running-time.ts'
import { RELOAD_MESSAGE } from './messages.ts'
import { backoff } from '../system/backoff.ts'

const FIRST_BACKOFF_MS = 100
const MAX_BACKOFF_MS = 5000
const STEADY_MS = 10_000
const LOG_LIMIT_BYTES = 20 * 1024 * 1024
const STDERR = 2

interface SupervisedProcessDeps {
  readonly name: string
  readonly script: string
  readonly args: readonly string[]
  readonly environment: () => NodeJS.ProcessEnv
  /** Without it, the process logs to our own standard error. */
  readonly logFile: string | undefined
  /** Called when the process asks for a reload of the configuration. */
  readonly onReload: () => void
  readonly onMessage?: (message: unknown, handle: unknown) => void
  /** Called with each new child before it sends messages. */
  readonly onStart?: (child: ChildProcess) => void
  readonly log: Log
}

/**
 * Keeps one of our own processes running. It restarts the process with a delay, which is short if the process had run
 * for a while.
 */
export class SupervisedProcess {
  readonly name: string
  readonly #deps: SupervisedProcessDeps
  readonly #onMessage: (message: unknown, handle: unknown) => void
  readonly #onStart: (child: ChildProcess) => void
  readonly #stopping = new AbortController()
  #child: ChildProcess | undefined
  #running: Promise<void> | undefined

  constructor(deps: SupervisedProcessDeps) {
    this.#deps = deps
    this.name = deps.name
    this.#onMessage = (message, handle) => {
      if (isDeepStrictEqual(message, RELOAD_MESSAGE)) deps.onReload()
      else deps.onMessage?.(message, handle)
    }
    this.#onStart = deps.onStart ?? (() => undefined)
  }

  /** The id of the current or last process; undefined before the first start. */
  get pid(): number | undefined {
    return this.#child?.pid
  }

  /** Starts the process, and restarts it whenever it exits, until `stop`. */
  start(): void {
    this.#running = this.#keepRunning()
  }

  /** Sends a message if the process is running. A later process gets the same information from its environment. */
  send(message: object): void {
    if (this.#child?.connected) this.#child.send(message, () => undefined)
  }

  /** Sends SIGTERM, then SIGKILL after `limit` ms, and resolves when the process has exited. */
  async stop(limit: number): Promise<void> {
    this.#stopping.abort()
    this.#child?.kill('SIGTERM')
    const cancel = afterRunning(limit, () => this.#child?.kill('SIGKILL'))
    await this.#running
    cancel()
  }

  async #keepRunning(): Promise<void> {
    let retries = 0
    const { signal } = this.#stopping
    while (!signal.aborted) {
      const start = Date.now()
      const how = await this.#runOnce()
      if (signal.aborted) return
      if (Date.now() - start > STEADY_MS) retries = 0
      const wait = backoff(retries++, FIRST_BACKOFF_MS, MAX_BACKOFF_MS)
      this.#deps.log.warn(
        { child: this.name, reason: how, again_in_ms: wait },
        'a process exited; restarting it',
      )
      await delay(wait, undefined, { signal }).catch(() => undefined)
    }
  }

  async #runOnce(): Promise<string> {
    const output = this.#deps.logFile === undefined ? STDERR : openLog(this.#deps.logFile)
    // Detached, so that Ctrl-C in the terminal reaches only the supervisor, which then stops everything in order.
    const child = fork(this.#deps.script, this.#deps.args, {
      detached: true,
      env: this.#deps.environment(),
      execArgv: [],
      stdio: ['ignore', output, output, 'ipc'],
    })
    if (output !== STDERR) closeSync(output)
    this.#child = child
    child.on('message', this.#onMessage)
    this.#onStart(child)
    return new Promise((resolve) => {
      child.on('error', (error) => resolve(error.message))
      child.on('exit', (code, killed) => resolve(killed ?? `exit code ${code}`))
    })
  }
}

/** Returns the log file of a process; undefined if it logs to the terminal. */
export function logFile(config: Config, name: string): string | undefined {
  return config.log.output === 'terminal' ? undefined : join(dataPaths(config).log, name)
}

function openLog(file: string): number {
  mkdirSync(dirname(file), { recursive: true })
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0
  if (size > LOG_LIMIT_BYTES) renameSync(file, `${file}.1`)
  return openSync(file, 'a', 0o600)
}
