import type { GpuJson } from '../../api/nodes/gpus.ts'
import type { GpuSupply } from '../../placement/gpu-pool.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { formatBytesOf, formatPercent } from '../../system/formats/format-usage.ts'

/** Says how many GPUs are free, and what happens if they are fewer than `wanted`. */
export function supplyWords({ total, free, mostFree }: GpuSupply, wanted: number): string {
  const onOne = mostFree < free ? `, at most ${mostFree} on one server` : ''
  const supply = `${free} of ${formatCount(total, 'GPU')} free${onOne}.`
  if (wanted <= mostFree) return supply
  return `${supply} Until enough are free, a session cannot start, and a job waits.`
}

/** Describes a GPU and its use, such as `GPU 2 (NVIDIA L4): 85 % busy, 12 of 22 GiB`. */
export function gpuWords({ index, name, percent, usedMemoryBytes, memoryBytes }: GpuJson): string {
  const use = [
    percent === null ? 'use unknown' : `${formatPercent(percent)} busy`,
    ...(usedMemoryBytes === null ? [] : [formatBytesOf(usedMemoryBytes, memoryBytes)]),
  ]
  return `GPU ${index} (${name}): ${use.join(', ')}`
}
