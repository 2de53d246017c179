/** The signs that a session works without its user. The words are stored, so never change one. */
export const BUSY_SIGNS = ['terminal', 'ide', 'gpu', 'processor'] as const

export interface BusyCause {
  readonly sign: (typeof BUSY_SIGNS)[number]
  /** The names of the user's programs, in terminals or in the background; empty for other signs, or if the back end names none. */
  readonly programs: readonly string[]
}

/** What keeps an unused session active, and since when, in ISO 8601. */
export interface KeptActive extends BusyCause {
  readonly since: string
}

/** Returns what keeps a session active. Undefined if it is not Active, or if its user has returned since. */
export function keptActive({
  state,
  activeCause,
  lastUsedAt,
}: {
  readonly state: string
  readonly activeCause?: KeptActive | null | undefined
  readonly lastUsedAt: Date
}): KeptActive | undefined {
  if (state !== 'Active' || activeCause == null) return undefined
  return Date.parse(activeCause.since) >= lastUsedAt.getTime() ? activeCause : undefined
}

/** Names a cause, to complete "Kept active by …". */
export function describeCause({ sign, programs }: BusyCause): string {
  switch (sign) {
    case 'terminal':
      return programs.join(', ') || 'a program in a terminal'
    case 'ide':
      return 'running code in the IDE'
    case 'gpu':
      return 'the use of a GPU'
    case 'processor':
      return 'the use of a processor'
  }
}
