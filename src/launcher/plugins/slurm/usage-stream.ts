import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Log } from '../../../log.ts'
import { parseStat } from '../../../system/proc-stat.ts'
import type { RequestOf } from '../../service/plugin-requests.ts'
import { RESPONSE } from '../../service/protocol.ts'
import { type Answer, type Answers, Subscribers } from '../kit/answers.ts'
import { cpuPercent, cpuSeconds } from '../kit/processes.ts'
import type { SlurmCommands } from './commands.ts'
import { accountOf } from './job-record.ts'
import type { SlurmJobs } from './jobs.ts'

/** The time between two measurements, in seconds. */
const EVERY = 5
/**
 * Prints /proc/PID/stat and the memory of all processes of the job $1, and then a dot, again and again. It runs without
 * SLURM_JOB_ID, so that it does not count itself. It ends when its output is closed.
 */
const MEASURE = `while :; do
  for file in $(grep -lszx "SLURM_JOB_ID=$1" /proc/[0-9]*/environ); do
    cat "\${file%environ}stat"
    grep -h -e ^VmRSS: -e ^VmSize: "\${file%environ}status"
  done 2>/dev/null
  echo . || exit
  sleep ${EVERY}
done`

/** A job that is being measured. */
interface Measurement {
  readonly end: AbortController
  before: { readonly at: number; readonly cpuSeconds: number } | undefined
}

/**
 * Streams the resource usage of running jobs while there are subscribers. It measures on the compute node, in a small step of the job
 * that needs no resources of its own, because Slurm's own figures are missing on some clusters and up to a minute old on others.
 */
export class UsageStream {
  readonly #jobs: SlurmJobs
  readonly #commands: SlurmCommands
  readonly #answers: Answers
  readonly #log: Log
  readonly #subscribers = new Subscribers()
  readonly #measured = new Map<string, Measurement>()
  /** The job of each open stream. */
  readonly #open = new Map<number, string>()

  constructor(parts: { jobs: SlurmJobs; commands: SlurmCommands; answers: Answers; log: Log }) {
    this.#jobs = parts.jobs
    this.#commands = parts.commands
    this.#answers = parts.answers
    this.#log = parts.log
  }

  /** Opens or closes the stream of a request. Throws a PluginError if the job is not running. */
  handle(request: RequestOf<7>): void {
    const { requestId } = request
    if (request.cancel) {
      const id = this.#open.get(requestId)
      this.#open.delete(requestId)
      this.#subscribers.delete(requestId)
      if (id !== undefined && ![...this.#open.values()].includes(id)) this.#stop(id)
      return
    }
    const job = this.#jobs.findRunning(request)
    this.#open.set(requestId, job.id)
    this.#subscribers.add(request)
    if (!this.#measured.has(job.id)) void this.#measure(job.id)
  }

  /** Ends the streams of a job that has ended. */
  async end(job: { readonly id: string; readonly user: string }): Promise<void> {
    const sequences = this.#subscribers.sequences(job)
    this.#subscribers.deleteJob(job.id)
    for (const [requestId, id] of this.#open) if (id === job.id) this.#open.delete(requestId)
    this.#stop(job.id)
    await this.#answers.sendToAll(sequences, { messageType: RESPONSE.usage, complete: true })
  }

  /** Stops all measurements. */
  stop(): void {
    for (const id of this.#measured.keys()) this.#stop(id)
  }

  #stop(id: string): void {
    this.#measured.get(id)?.end.abort()
    this.#measured.delete(id)
  }

  async #measure(id: string): Promise<void> {
    const measurement: Measurement = { end: new AbortController(), before: undefined }
    this.#measured.set(id, measurement)
    const { signal } = measurement.end
    const job = await this.#jobs.whenBegun(id, signal)
    if (job === undefined || signal.aborted) return
    const { slurmId } = job
    const step = ['--overlap', '--quiet', '--nodes=1', '--ntasks=1', `--jobid=${slurmId}`]
    const script = ['env', '-u', 'SLURM_JOB_ID', '/bin/sh', '-c', MEASURE, 'sh', slurmId ?? '']
    const process = spawn(this.#commands.path('srun'), [...step, ...script], {
      ...this.#commands.identity(accountOf(job)),
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    // SIGTERM lets srun end the step on the compute node.
    signal.addEventListener('abort', () => process.kill('SIGTERM'), { once: true })
    process.on('error', (error) => {
      this.#log.warn({ err: error, job: job.id }, 'Cannot measure the resource usage of a job')
    })
    let lines: string[] = []
    createInterface({ input: process.stdout }).on('line', (line) => {
      if (line !== '.') return lines.push(line)
      const usage = usageAnswer(lines, measurement)
      lines = []
      void this.#answers.sendToAll(this.#subscribers.sequences(job), usage).catch(() => {})
    })
  }
}

function usageAnswer(lines: readonly string[], measurement: Measurement): Answer {
  const stats = lines.map((line) => parseStat(line)).filter((stat) => stat !== undefined)
  const now = { at: performance.now(), cpuSeconds: cpuSeconds(stats) }
  const before = measurement.before ?? now
  measurement.before = now
  return {
    messageType: RESPONSE.usage,
    cpuPercent: cpuPercent(before, now),
    cpuTime: now.cpuSeconds,
    residentMemory: megabytes(lines, 'VmRSS'),
    virtualMemory: megabytes(lines, 'VmSize'),
    complete: false,
  }
}

/** Adds up the lines of /proc/PID/status with this name, which are in KiB. */
function megabytes(lines: readonly string[], name: string): number {
  const own = lines.filter((line) => line.startsWith(`${name}:`))
  return own.reduce((sum, line) => sum + Number.parseInt(line.slice(name.length + 1), 10), 0) / 1024
}
