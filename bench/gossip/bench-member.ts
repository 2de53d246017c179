import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '../../test/fixtures/until.ts'
import type { Program } from '../processes.ts'
import { type Order, parseReport, type Report, type Sighting } from './reports.ts'

/** A member process of the gossip benchmark and its reports. */
export class BenchMember {
  readonly name: string
  readonly #program: Program
  readonly #seen: Sighting[] = []
  readonly #reports: Report[] = []

  constructor(name: string, program: Program) {
    this.name = name
    this.#program = program
    const { stdout } = program.child
    if (!stdout) throw new Error('a member without output cannot report')
    createInterface({ input: stdout }).on('line', (line) => {
      const report = parseReport(line)
      if (report.type === 'saw') this.#seen.push(report)
      else this.#reports.push(report)
    })
  }

  /** All state changes of other members that this member has seen, in order. */
  get seen(): readonly Sighting[] {
    return this.#seen
  }

  /** Returns the time of its join request, and its address. */
  async joined(): Promise<Extract<Report, { type: 'joined' }>> {
    return this.#nextReport('joined')
  }

  /** Returns the number of bytes sent so far. */
  async counts(): Promise<Extract<Report, { type: 'counts' }>> {
    this.#send('counts')
    return this.#nextReport('counts')
  }

  /** Makes the member announce a new version, and returns the time when it started. */
  async announceVersion(version: string): Promise<number> {
    this.#send(`meta ${version}`)
    return (await this.#nextReport('meta')).at
  }

  /** Makes the member leave the cluster, and returns the time when it started. */
  async leave(): Promise<number> {
    this.#send('leave')
    return (await this.#nextReport('leave')).at
  }

  /** Returns the CPU time so far, in microseconds. Throws if the process has ended. */
  cpuMicroseconds(): number {
    return this.#program.cpuMicroseconds()
  }

  /** Throws an error with its last output if the process has ended. */
  requireRunning(): void {
    this.#program.requireRunning()
  }

  /** Stops the process for this time with SIGSTOP. */
  async pause(ms: number): Promise<void> {
    this.#program.child.kill('SIGSTOP')
    await delay(ms)
    this.#program.child.kill('SIGCONT')
  }

  /** Kills the process with SIGKILL, and returns the time in milliseconds since 1970. */
  kill(): number {
    const at = Date.now()
    this.#program.stop()
    return at
  }

  #send(order: Order): void {
    this.#program.child.stdin?.write(`${order}\n`)
  }

  async #nextReport<Type extends Report['type']>(
    type: Type,
  ): Promise<Extract<Report, { type: Type }>> {
    return until(
      () => {
        this.requireRunning()
        const index = this.#reports.findIndex((report) => report.type === type)
        const [answer] = index < 0 ? [] : this.#reports.splice(index, 1)
        return answer as Extract<Report, { type: Type }> | undefined
      },
      60_000,
      `${type} of ${this.name}`,
    )
  }
}
