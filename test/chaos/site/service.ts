import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Recorder } from '../history.ts'

/** `RestartSec` of the units. */
const RESTART_MS = 1000
/** A node with a wrong clock refuses each start, and a start costs much processor time. */
const AFTER_CRASH_MS = 4000

/** How to start a service now. */
export interface Unit {
  readonly command: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  /** Becomes descriptor 3. */
  readonly socket?: number
}

/** Keeps a process running, as systemd does. */
export class Service {
  readonly name: string
  readonly #unit: () => Unit
  readonly #recorder: Recorder
  #child: ChildProcess | undefined
  #timer: NodeJS.Timeout | undefined
  #isEndRequested = false
  #hasServed = false
  /** The number of faults that keep the service down. */
  #holds = 0

  constructor(name: string, unit: () => Unit, recorder: Recorder) {
    this.name = name
    this.#unit = unit
    this.#recorder = recorder
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  /** True if the current process is a node that has completed its start. */
  get hasServed(): boolean {
    return this.#child !== undefined && this.#hasServed
  }

  /** Starts the process unless it runs or is held down. */
  start(): void {
    clearTimeout(this.#timer)
    if (this.#child !== undefined || this.#holds > 0) return
    const { command, environment, socket } = this.#unit()
    const [program = '', ...args] = command
    const child = spawn(program, args, {
      cwd: '/',
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', ...(socket === undefined ? [] : [socket])],
      env: { PATH: process.env['PATH'], HOME: '/root', ...environment },
    })
    this.#child = child
    this.#isEndRequested = this.#hasServed = false
    this.#recorder.log(this.name, `started as pid ${child.pid}`)
    for (const input of [child.stdout, child.stderr].flatMap((stream) => stream ?? [])) {
      createInterface({ input }).on('line', (line) => {
        this.#recorder.log(this.name, line)
        if (this.#child === child && line.includes('"the node serves"')) this.#hasServed = true
      })
    }
    child.on('exit', (code, signal) => this.#exited(signal ?? `exit code ${code}`))
  }

  /** Ends the process with a signal and waits for its exit. It then restarts. */
  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    if (this.#child === undefined) return
    this.#isEndRequested = true
    this.#child.kill(signal)
    await once(this.#child, 'exit')
  }

  /** Kills the process, and keeps it down while `work` runs. */
  async whileDown(work: () => Promise<void>): Promise<void> {
    this.#holds++
    await Promise.all([this.end('SIGKILL'), work()])
    this.#holds--
    this.start()
  }

  #exited(how: string): void {
    this.#child = undefined
    this.#recorder.log(this.name, `exited: ${how}`)
    if (!this.#isEndRequested) this.#recorder.add('crash', { service: this.name, how })
    this.#timer = setTimeout(() => this.start(), this.#isEndRequested ? RESTART_MS : AFTER_CRASH_MS)
  }
}
