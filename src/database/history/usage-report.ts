/** The figures of a report of usage, all in hours. */
export const USAGE_FIGURES = [
  'sessionHours',
  'jobHours',
  'cpuHours',
  'memoryGibHours',
  'gpuHours',
  'busyGpuHours',
] as const

export type UsageFigure = (typeof USAGE_FIGURES)[number]

/** Returns the columns of a report. Programs read them, so the last one appears only where nodes have measured GPUs. */
export function shownFigures(total: { readonly busyGpuHours: number }): readonly UsageFigure[] {
  return USAGE_FIGURES.filter((figure) => figure !== 'busyGpuHours' || total.busyGpuHours > 0)
}

export type UsageHours = Readonly<Record<UsageFigure, number>>

/** What the rows of a report stand for. */
export const USAGE_KEYS = ['user', 'group', 'month'] as const

export type UsageKey = (typeof USAGE_KEYS)[number]

/** A month such as 2026-11. Months begin and end in UTC. */
export const MONTH = /^20\d\d-(0[1-9]|1[0-2])$/

/** What a user has used in a month, with the groups that the user had when those runs began. */
export interface MonthlyUse extends UsageHours {
  readonly user: string
  readonly groups: readonly string[]
  readonly month: string
}

export interface UsageRow extends UsageHours {
  /** The user, group or month; null for the users without a group. */
  readonly name: string | null
  /** The number of users whose use the row contains. */
  readonly users: number
}

export interface UserActivity {
  /** When the user last signed in, used a session or a token, or submitted a job; null if that is unknown. */
  readonly lastActive: Date | null
  /** The number of tokens that have not expired. */
  readonly tokens: number
  readonly schedules: number
}

/** Reads what users have done. Every method throws DATABASE_UNAVAILABLE if the database does not respond. */
export interface UsageStore {
  /** Returns the use in the months `from` to `to`, including work that is still running. */
  monthly(from: string, to: string): Promise<readonly MonthlyUse[]>
  /** Returns the users with runs whose groups are not recorded yet. */
  unbilledUsers(): Promise<readonly string[]>
  /** Records the groups in those runs of a user. Undefined means that the account is missing. */
  bill(user: string, groups: readonly string[] | undefined): Promise<void>
  /** Returns the activity of each of these users. */
  activity(users: readonly string[]): Promise<ReadonlyMap<string, UserActivity>>
}

/** Returns the month of a time, or the one that is `later` months after it. */
export function monthOf(time: Date, later = 0): string {
  return new Date(Date.UTC(time.getUTCFullYear(), time.getUTCMonth() + later))
    .toISOString()
    .slice(0, 7)
}

/** Fills in the months of a report: by default the current one, and by month the last 12. */
export function usagePeriod(
  asked: {
    readonly by: UsageKey
    readonly from?: string | null | undefined
    readonly to?: string | null | undefined
  },
  now: Date,
): { readonly from: string; readonly to: string } {
  const to = asked.to ?? monthOf(now)
  return { from: asked.from ?? monthOf(new Date(to), asked.by === 'month' ? -11 : 0), to }
}

/** Adds up the uses by user, group or month, sorted by name. A use counts fully in each of its groups. */
export function usageRows(uses: readonly MonthlyUse[], by: UsageKey): readonly UsageRow[] {
  const rows = new Map<string | null, MonthlyUse[]>()
  for (const use of uses) {
    const names = by === 'group' ? use.groups : [use[by]]
    for (const name of names.length === 0 ? [null] : names) {
      const row = rows.get(name) ?? []
      row.push(use)
      rows.set(name, row)
    }
  }
  return [...rows]
    .map(([name, own]) => ({ name, ...usageTotal(own) }))
    .toSorted((a, b) => (b.name === null || (a.name !== null && a.name < b.name) ? -1 : 1))
}

/** Adds up uses, and rounds the sums to three decimals. */
export function usageTotal(uses: readonly MonthlyUse[]): Omit<UsageRow, 'name'> {
  const sums = USAGE_FIGURES.map((figure) => {
    const sum = uses.reduce((total, use) => total + use[figure], 0)
    return [figure, Math.round(sum * 1000) / 1000] as const
  })
  const users = new Set(uses.map(({ user }) => user)).size
  return { users, ...(Object.fromEntries(sums) as UsageHours) }
}
