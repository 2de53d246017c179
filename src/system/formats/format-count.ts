/** Formats a number of things, such as `1 node` or `3 nodes`. */
export function formatCount(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`
}

/** Like `formatCount`, with separators of thousands: `1,000 rows`. */
export function formatLargeCount(count: number, noun: string): string {
  return formatCount(count, noun).replace(String(count), count.toLocaleString('en'))
}
