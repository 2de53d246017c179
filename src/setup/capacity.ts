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

/** Reserves a tenth of the memory, at least 1 and at most 4 GiB. One session gets a quarter of the rest, and 2 GiB if possible. */
export function planCapacity({
  memoryMib: total,
  processors,
}: Pick<Server, 'memoryMib' | 'processors'>): Capacity {
  const reserved = Math.min(Math.max(total / 10, GIB), 4 * GIB, total / 2)
  const shared = total - reserved
  const roundDown = (mib: number, unit: number) => Math.floor(mib / unit) * unit
  return {
    sessionsPercent: Math.floor((100 * shared) / total),
    protectedMib: Math.min(GIB, roundDown(total / 4, 1)),
    memoryMib: Math.max(roundDown(shared / 4, GIB), Math.min(2 * GIB, roundDown(shared, 128))),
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
