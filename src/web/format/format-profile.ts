import type { Profile } from '../../placement/chosen-resources.ts'
import { formatCount } from '../../system/formats/format-count.ts'

const GIB = 1024 ** 3
const MIB = 1024 ** 2

/** Formats a profile with its limits, such as "Large: 4 processors, 8 GiB memory". */
export function formatProfile({
  title,
  cpus,
  memoryBytes,
  options = null,
}: Pick<Profile, 'title' | 'cpus' | 'memoryBytes'> & Partial<Pick<Profile, 'options'>>): string {
  const gpus = options?.gpus ?? 0
  const limits = [
    ...(cpus === null ? [] : [formatCount(cpus, 'processor')]),
    ...(memoryBytes === null ? [] : [`${formatMemory(memoryBytes)} memory`]),
    ...(gpus === 0 ? [] : [formatCount(gpus, 'GPU')]),
  ]
  return limits.length === 0 ? `${title}: no limits` : `${title}: ${limits.join(', ')}`
}

function formatMemory(bytes: number): string {
  if (bytes < GIB) return `${Math.round(bytes / MIB)} MiB`
  return `${Number((bytes / GIB).toFixed(1))} GiB`
}
