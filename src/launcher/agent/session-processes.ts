import { setImmediate as nextTurn } from 'node:timers/promises'
import { readText } from '../../system/files/file-access.ts'
import type { JobPort, JobUsage } from '../service/job.ts'
import { BackgroundPrograms } from '../plugins/kit/background-programs.ts'
import { cgroupsOfJob, readMemoryKills } from '../plugins/kit/cgroup-memory.ts'
import {
  cpuPercent,
  cpuSeconds,
  type Leader,
  listProcesses,
  type Process,
  processesOfJob,
  readMemory,
  readStat,
  type UsageSample,
} from '../plugins/kit/processes.ts'
import { servedPorts } from '../plugins/kit/served-ports.ts'
import { measureTerminals } from '../plugins/kit/terminal-programs.ts'

/** Reading all of /proc is slow, and the usage of a shorter time says little, in ms. */
const USAGE_APART_MS = 1_000

interface SessionProcessesDeps {
  /** The id in the environment of these processes. */
  readonly id: string
  readonly uid: number
}

/** The processes of the agent's session, which the local plugin would also count as those of one job. */
export class SessionProcesses {
  readonly #deps: SessionProcessesDeps
  readonly #background = new BackgroundPrograms()
  #leader: Leader | null = null
  #sample: UsageSample = { at: performance.now(), cpuSeconds: 0 }
  #usage: Omit<JobUsage, 'id'> | undefined
  #ports: Promise<readonly JobPort[]> | undefined

  constructor(deps: SessionProcessesDeps) {
    this.#deps = deps
  }

  /** Sets the process of the session's command, which leads its own group. */
  startedBy(pid: number | undefined): void {
    const startTime = pid === undefined ? undefined : readStat(pid)?.startTime
    if (pid !== undefined && startTime !== undefined) this.#leader = { pid, startTime }
  }

  readonly list = (): readonly Process[] => this.#of(listProcesses())

  /** Measures the resource usage since the last measurement. */
  usage(): Omit<JobUsage, 'id'> {
    const at = performance.now()
    if (this.#usage !== undefined && at - this.#sample.at < USAGE_APART_MS) return this.#usage
    const processes = this.list()
    const sample = { at, cpuSeconds: cpuSeconds(processes) }
    const memory = processes.map(({ pid }) => readMemory(pid))
    const bytes = (kind: 'residentBytes' | 'virtualBytes') =>
      memory.reduce((sum, each) => sum + each[kind], 0)
    this.#usage = {
      cpuPercent: cpuPercent(this.#sample, sample),
      cpuSeconds: sample.cpuSeconds,
      residentBytes: bytes('residentBytes'),
      virtualBytes: bytes('virtualBytes'),
      peakBytes: memory.reduce((largest, { peakBytes }) => Math.max(largest, peakBytes), 0),
      memoryKills: readMemoryKills(cgroupsOfJob(readText('/proc/self/cgroup') ?? '')),
      ...measureTerminals(processes, this.#background.find(processes)),
    }
    this.#sample = sample
    return this.#usage
  }

  /** Returns the served loopback ports. The search begins after this call, and simultaneous callers share it. */
  ports(): Promise<readonly JobPort[]> {
    this.#ports ??= nextTurn().then(() => {
      this.#ports = undefined
      const { uid } = this.#deps
      return servedPorts({ record: { uid }, processes: this.list })
    })
    return this.#ports
  }

  #of(all: readonly Process[]): Process[] {
    const { id, uid } = this.#deps
    const leader = this.#leader
    const others = processesOfJob(all, { id, uid, leader, confined: new Set() })
    const first = all.filter(
      ({ pid, startTime }) => pid === leader?.pid && startTime === leader.startTime,
    )
    return [...first, ...others]
  }
}
