/** Formats a time with this machine's UTC offset, such as `2026-12-21T17:40:00+01:00`. */
export function formatTime(time: Date | string | number): string {
  const date = new Date(time)
  const offset = -date.getTimezoneOffset()
  const local = new Date(date.getTime() + offset * 60_000).toISOString().slice(0, 19)
  const minutes = Math.abs(offset)
  const parts = [Math.floor(minutes / 60), minutes % 60].map((part) =>
    String(part).padStart(2, '0'),
  )
  return `${local}${offset < 0 ? '-' : '+'}${parts.join(':')}`
}

/** Formats a time for a mail, such as `21 Dec 2026, 17:40 CET`. The default zone is that of this machine. */
export function formatForMail(time: Date | string, timeZone?: string): string {
  const day = { day: 'numeric', month: 'short', year: 'numeric' } as const
  return new Date(time).toLocaleString('en-GB', {
    ...day,
    hour: '2-digit',
    minute: '2-digit',
    timeZoneName: 'short',
    timeZone,
  })
}
