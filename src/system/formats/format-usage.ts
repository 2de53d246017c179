import { formatCount } from './format-count.ts'

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const

/** Formats bytes in the largest fitting binary unit, with one decimal below ten: `512 MiB`, `1.5 GiB`. */
export function formatBytes(bytes: number): string {
  const { value, unit } = inUnit(bytes)
  return `${value} ${unit}`
}

/** Formats bytes with their limit, if there is one: `1.2 of 4 GiB`, `300 MiB of 2 GiB`. */
export function formatBytesOf(bytes: number, limit: number | null): string {
  if (limit === null) return formatBytes(bytes)
  const used = inUnit(bytes)
  const most = inUnit(limit)
  const [left, right] = [used.unit === most.unit ? '' : ` ${used.unit}`, Number(most.value)]
  return `${used.value}${left} of ${right} ${most.unit}`
}

/** Formats a percentage of one processor; several busy processors give more than 100. */
export function formatPercent(percent: number): string {
  return `${rounded(percent)} %`
}

/** Formats the use of processors with their limit, `1.5 of 4 CPUs`, or as a percentage if there is none. */
export function formatPercentOf(percent: number, processors: number | null): string {
  if (processors === null) return formatPercent(percent)
  const used = Number((percent / 100).toFixed(percent < 100 ? 2 : 1))
  return `${used} of ${formatCount(processors, 'CPU')}`
}

function rounded(percent: number): string {
  return percent > 0 && percent < 1 ? '< 1' : String(Math.round(percent))
}

function inUnit(bytes: number): { readonly value: string; readonly unit: string } {
  let value = bytes
  let unit = 0
  while (value >= 1023.5 && unit < UNITS.length - 1) {
    value /= 1024
    unit += 1
  }
  const digits = unit > 0 && value < 9.95 ? 1 : 0
  return { value: value.toFixed(digits), unit: UNITS[unit] ?? '' }
}

/** Formats peak memory. Samples can miss a short peak, so such a figure is labelled. */
export function formatPeak(bytes: number, isExact = false): string {
  return `${formatBytes(bytes)}${isExact ? '' : ' (sampled)'}`
}
