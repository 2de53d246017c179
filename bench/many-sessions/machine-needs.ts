import { readFileSync } from 'node:fs'
import { type LoadPlan, SESSIONS_PER_USER } from './load-plan.ts'

const MIB = 1024 * 1024
/** Three nodes, Launchers and plugins under load, Postgres and the clients. */
const FIXED = { memoryBytes: 2048 * MIB, pids: 500, descriptors: 500 }
/** The job's shell, its output drain and the plain IDE, with the kernel's memory for them. */
const SESSION = { memoryBytes: 2 * MIB, pids: 3 }

/** What a machine can give to the benchmark. */
export interface MachineRoom {
  readonly isRoot: boolean
  readonly memoryBytes: number
  readonly pids: number
  /** For each process. */
  readonly descriptors: number
}

/** Returns a sentence for each thing that the machine lacks for this plan. */
export function whatIsLacking(plan: LoadPlan, room: MachineRoom): readonly string[] {
  const sessions = plan.sizes[1] + plan.classSize
  const memoryBytes = FIXED.memoryBytes + sessions * SESSION.memoryBytes
  const pids = FIXED.pids + sessions * SESSION.pids
  // A node has two descriptors for each WebSocket that it accepts, and two for each that another node forwards.
  const descriptors = Math.ceil(
    FIXED.descriptors + (plan.webSockets * 10) / 9 + sessions / SESSIONS_PER_USER,
  )
  const mib = (bytes: number) => Math.round(bytes / MIB)
  return [
    !room.isRoot && 'It needs root, to create namespaces and accounts inside them.',
    room.memoryBytes < memoryBytes &&
      `It needs ${mib(memoryBytes)} MiB of memory, but ${mib(room.memoryBytes)} MiB are available.`,
    room.pids < pids &&
      `It needs ${pids} process ids, but ${room.pids} are free. Raise kernel.pid_max and kernel.threads-max.`,
    room.descriptors < descriptors &&
      `It needs ${descriptors} descriptors in one process, but the limit is ${room.descriptors}. Raise it with ulimit -n.`,
  ].filter((sentence) => sentence !== false)
}

/** Reads what this machine can give now. */
export function machineRoom(): MachineRoom {
  const number = (file: string, pattern = /(\d+)/) =>
    Number(pattern.exec(readFileSync(`/proc/${file}`, 'utf8'))?.[1] ?? Infinity)
  const mostPids = Math.min(number('sys/kernel/pid_max'), number('sys/kernel/threads-max'))
  return {
    isRoot: process.getuid?.() === 0,
    memoryBytes: Math.min(
      1024 * number('meminfo', /^MemAvailable:\s+(\d+)/m),
      // The limit of a container.
      process.constrainedMemory() || Infinity,
    ),
    pids: mostPids - number('loadavg', /\/(\d+)/),
    descriptors: number('self/limits', /^Max open files\s+(\d+)/m),
  }
}
