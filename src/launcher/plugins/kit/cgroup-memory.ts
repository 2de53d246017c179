// Reads what the kernel has recorded about the memory of a cgroup, in either version of cgroups(7).
import { dirname, join } from 'node:path'
import { readText } from '../../../system/files/file-access.ts'
import type { MemoryKills } from '../../service/job.ts'

/** The share of its memory limit that a cgroup has used when a request for several pages fails. */
const ALMOST_ALL = 0.99
/** Up to this share of a peak, or this size, the file cache does not distort the peak. */
const SMALL_CACHE_SHARE = 0.1
const SMALL_CACHE_BYTES = 32 * 2 ** 20

/** Returns how many processes in these cgroups the kernel has killed for lack of memory, and why. Undefined if none. */
export function readMemoryKills(folders: readonly string[]): MemoryKills | undefined {
  const counts = folders.flatMap((folder) =>
    ['memory.events', 'memory.oom_control'].map((file) => read(folder, file, 'oom_kill')),
  )
  const count = Math.max(0, ...counts)
  if (count === 0) return undefined
  return { count, cause: folders.some(hasReachedLimit) ? 'limit' : 'server' }
}

/** Returns the peak memory of these cgroups in bytes. Undefined if none has recorded it, or as in `peakWithoutCache`. */
export function readPeakMemory(folders: readonly string[]): number | undefined {
  for (const folder of folders) {
    const peak = read(folder, 'memory.peak') || read(folder, 'memory.max_usage_in_bytes')
    if (peak === 0) continue
    if (readMemoryKills([folder])?.cause === 'limit') return peak
    const stat = (name: string) => read(folder, 'memory.stat', name)
    return peakWithoutCache(peak, stat('active_file') + stat('inactive_file'))
  }
  return undefined
}

/** Returns the kernel's peak, unless much of it may be file cache. A job that only reads large files would seem to need its whole limit. */
export function peakWithoutCache(peak: number, cache: number): number | undefined {
  return cache <= Math.max(SMALL_CACHE_BYTES, peak * SMALL_CACHE_SHARE) ? peak : undefined
}

/**
 * Returns the memory cgroups from that of a process up to that of its Slurm job, which has the limit. `membership` is
 * its /proc/PID/cgroup. Returns none outside Slurm's cgroups, because other jobs may share the cgroup there.
 */
export function cgroupsOfJob(membership: string): readonly string[] {
  const [, v1] = /^\d+:memory:(\/.*)$/m.exec(membership) ?? []
  const [, v2 = ''] = /^0::(\/.*)$/m.exec(membership) ?? []
  const mount = v1 === undefined ? '/sys/fs/cgroup' : '/sys/fs/cgroup/memory'
  const path = v1 ?? v2
  const step = path.indexOf('/step_batch')
  if (step < 0) return []
  const folders = [mount + path]
  for (let above = path; above.length > step;) folders.push(mount + (above = dirname(above)))
  return folders
}

/** In version 1, some kernels do not count how often a cgroup has reached its limit. */
function hasReachedLimit(folder: string): boolean {
  const [limit = 0, ...peaks] = ['limit', 'max_usage', 'memsw.max_usage'].map((name) =>
    read(folder, `memory.${name}_in_bytes`),
  )
  return read(folder, 'memory.events', 'oom') > 0 || Math.max(...peaks) / limit >= ALMOST_ALL
}

/** Returns the number in a file, or in its line with this name. It is 0 if the file is missing. */
function read(folder: string, file: string, name?: string): number {
  const line = new RegExp(name === undefined ? '^(\\d+)$' : `^${name} (\\d+)$`, 'm')
  return Number(line.exec(readText(join(folder, file)) ?? '')?.[1] ?? 0)
}
