/** When a ticket was issued, when it ends, and until when it can be renewed. */
export interface TicketTimes {
  readonly start: Date
  readonly end: Date
  readonly lastEnd: Date
}

/** Reads the times of the ticket-granting ticket in a credential cache of format 4; undefined if it has none. */
export function ticketTimes(cache: Buffer): TicketTimes | undefined {
  let at = 0
  const number = (bytes = 4) => cache.readUIntBE((at += bytes) - bytes, bytes)
  const data = () => {
    const length = number()
    return cache.toString('latin1', at, (at += length))
  }
  /** Returns the realm and the parts of the name. */
  const principal = () => {
    number()
    return Array.from({ length: Math.min(number(), 100) + 1 }, data)
  }
  const skipList = () => {
    for (let left = number(); left > 0; left -= 1) void [number(2), data()]
  }
  try {
    if (number(2) !== 0x504) return undefined
    at = number(2) + 4
    principal()
    for (;;) {
      const [, [, service], , , signedIn, start, end, renewTill] = [
        principal(),
        principal(),
        number(2),
        data(),
        number(),
        number(),
        number(),
        number(),
      ] as const
      if (service === 'krbtgt') {
        const date = (seconds: number) => new Date(seconds * 1000)
        return {
          start: date(start || signedIn),
          end: date(end),
          lastEnd: date(Math.max(end, renewTill)),
        }
      }
      // Flags, addresses, authorization data and two tickets.
      void [number(5), skipList(), skipList(), data(), data()]
    }
  } catch {
    // The cache has ended.
    return undefined
  }
}
