import { type ChildProcess, spawn, type StdioOptions } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { parseStat, type ProcStat } from '../src/system/proc-stat.ts'

/** Clock ticks per second in /proc/PID/stat: 100 on every Linux that Node.js supports (proc_pid_stat(5)). */
const TICKS_PER_SECOND = 100

/**
 * The programs of a benchmark. Each runs in a separate process group and session, so that one call ends the program and
 * all its workers.
 */
export class Processes {
  readonly #running = new Set<number>()

  /** Starts a program. If the program ends unexpectedly, `onEnded` gets its last output. */
  start(
    command: readonly [string, ...string[]],
    options: {
      readonly ipc?: boolean
      readonly input?: boolean
      readonly output?: boolean
      readonly env?: NodeJS.ProcessEnv
    } = {},
  ): Program {
    const [file, ...args] = command
    const piped = (wanted: boolean | undefined) => (wanted === true ? 'pipe' : 'ignore')
    const stdio: StdioOptions = [piped(options.input), piped(options.output), 'pipe']
    if (options.ipc === true) stdio.push('ipc')
    const child = spawn(file, args, {
      stdio,
      detached: true,
      // Debian installs nginx in a folder that only root has in PATH.
      env: { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin`, ...options.env },
    })
    const { pid } = child
    if (pid !== undefined) this.#running.add(pid)
    return new Program(child, command.join(' '), () => {
      if (pid !== undefined && this.#running.delete(pid)) killGroup(pid)
    })
  }

  /**
   * Kills all programs, and detached processes with `directory` in their command or environment, such as sessions and a
   * database. Runs synchronously, so that the benchmark can call it when it exits.
   */
  killAll(directory: string): void {
    for (const pid of this.#running) killGroup(pid)
    this.#running.clear()
    for (const pid of pids()) {
      const ours = ['cmdline', 'environ'].some((file) =>
        read(`/proc/${pid}/${file}`).includes(directory),
      )
      if (ours && pid !== process.pid) killGroup(pid)
    }
  }
}

/** A running program and its child processes. */
export class Program {
  readonly child: ChildProcess
  readonly #command: string
  readonly #kill: () => void
  #errors = ''
  #ended = false

  constructor(child: ChildProcess, command: string, kill: () => void) {
    this.child = child
    this.#command = command
    this.#kill = kill
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#errors = (this.#errors + text).slice(-4000)
    })
    child.once('error', (error) => (this.#errors += error.message))
    child.once('close', () => (this.#ended = true))
  }

  /** Throws an error with the last output if the program has ended. */
  requireRunning(): void {
    if (this.#ended) throw new Error(`${this.#command} has ended: ${this.#errors.trim()}`)
  }

  /** Returns the first message of a child that was started with `ipc`. Throws if the child ends first. */
  async message(): Promise<unknown> {
    const ended = once(this.child, 'close').then(() => this.requireRunning())
    const [message] = (await Promise.race([once(this.child, 'message'), ended])) ?? []
    return message
  }

  /** Returns the user and system CPU time of all its processes so far, in microseconds. */
  cpuMicroseconds(): number {
    const ticks = this.#stats().reduce((sum, { cpuTicks }) => sum + cpuTicks, 0)
    return (ticks * 1e6) / TICKS_PER_SECOND
  }

  /** Returns the resident memory of all its processes, in bytes. */
  residentBytes(): number {
    return this.#stats().reduce((sum, { pid }) => sum + residentBytesOf(pid), 0)
  }

  /** Ends the program and all its child processes. */
  stop(): void {
    this.#kill()
  }

  #stats(): readonly ProcStat[] {
    this.requireRunning()
    return processStats().filter(({ session }) => session === this.child.pid)
  }
}

/** Returns the CPU time so far of the running processes that have this text in their command or environment. */
export function cpuSecondsWith(file: 'cmdline' | 'environ', text: string): number {
  const found = processStats().filter(({ pid }) => read(`/proc/${pid}/${file}`).includes(text))
  return found.reduce((sum, { cpuTicks }) => sum + cpuTicks, 0) / TICKS_PER_SECOND
}

function processStats(): readonly ProcStat[] {
  return pids().flatMap((pid) => parseStat(read(`/proc/${pid}/stat`)) ?? [])
}

function pids(): readonly number[] {
  return readdirSync('/proc').map(Number).filter(Number.isInteger)
}

function residentBytesOf(pid: number): number {
  const [, kilobytes] = /^VmRSS:\s+(\d+) kB$/m.exec(read(`/proc/${pid}/status`)) ?? []
  return Number(kilobytes ?? 0) * 1024
}

function read(file: string): string {
  try {
    return readFileSync(file, 'latin1')
  } catch {
    // The process has ended.
    return ''
  }
}

function killGroup(pid: number): void {
  for (const each of [-pid, pid]) {
    try {
      process.kill(each, 'SIGKILL')
    } catch {
      // The process has already ended, or does not lead a process group.
    }
  }
}
