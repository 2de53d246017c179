import { shareMemory } from '../system/linux/memory-shares.ts'
import type { Server } from './server.ts'

const GIB = 1024

/** How a server's memory and processes are divided. */
export interface Capacity {
  /** The memory of all sessions and jobs together. A share stays right if the server grows. */
  readonly sessionsPercent: number
  /** The memory that Linux does not take from the system's services. */
  readonly protectedMib: number
  /** The limits of one session or job. */
  readonly memoryMib: number
  readonly processes: number
}

export function planCapacity({
  memoryMib: total,
  processors,
}: Pick<Server, 'memoryMib' | 'processors'>): Capacity {
  const { allMib, eachMib } = shareMemory(total)
  return {
    sessionsPercent: Math.floor((100 * allMib) / total),
    protectedMib: Math.min(GIB, Math.floor(total / 4)),
    memoryMib: eachMib,
    // Libraries such as OpenBLAS start a thread for each processor in each process.
    processes: Math.max(2048, 64 * processors),
  }
}

/** False in containers that have no cgroups for memory and processes. */
export function canEnforceLimits(server: Server): boolean {
  const controllers = server.read('/sys/fs/cgroup/cgroup.controllers')?.toString().split(/\s+/)
  return ['memory', 'pids'].every(
    (name) => controllers?.includes(name) ?? server.stat(`/sys/fs/cgroup/${name}`) !== undefined,
  )
}
