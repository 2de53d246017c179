/** Formats a duration in its largest exact unit: `90 minutes`, `8 hours`, `2 days`. */
export function durationWords(seconds: number): string {
  const unit = UNITS.find(([length]) => seconds >= length && seconds % length === 0)
  const [length, name] = unit ?? [1, 'second']
  const count = seconds / length
  return `${count} ${name}${count === 1 ? '' : 's'}`
}

const UNITS = [
  [86_400, 'day'],
  [3600, 'hour'],
  [60, 'minute'],
] as const
