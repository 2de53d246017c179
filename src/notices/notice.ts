/** The severities of notices, lowest first. */
export const SEVERITIES = ['info', 'warning', 'critical'] as const

export type Severity = (typeof SEVERITIES)[number]

/** A plain-text message from administrators to all signed-in users. */
export interface Notice {
  readonly id: string
  readonly text: string
  readonly severity: Severity
  /** When the notice is first shown. */
  readonly beginsAt: Date
  /** When it is last shown; null to show it until it is deleted. */
  readonly endsAt: Date | null
  /** True if users can dismiss it. */
  readonly dismissible: boolean
  readonly createdBy: string
  readonly createdAt: Date
  /** Increases by one with every change. Users who dismissed the notice see a new version again. */
  readonly version: number
}

export type NewNotice = Pick<Notice, 'text' | 'severity' | 'endsAt' | 'dismissible'> & {
  /** Null for now. */
  readonly beginsAt: Date | null
}

/** True if the notice is shown at this time, in ms since 1970. */
export function isShown(
  { beginsAt, endsAt }: Pick<Notice, 'beginsAt' | 'endsAt'>,
  now: number,
): boolean {
  return beginsAt.getTime() <= now && (endsAt === null || now < endsAt.getTime())
}

/** Sorts notices by severity, highest first, then latest first. */
export function inOrder(notices: readonly Notice[]): readonly Notice[] {
  const rank = ({ severity }: Notice): number => SEVERITIES.indexOf(severity)
  return notices.toSorted(
    (a, b) =>
      rank(b) - rank(a) || b.beginsAt.getTime() - a.beginsAt.getTime() || (a.id < b.id ? -1 : 1),
  )
}
