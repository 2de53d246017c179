import type { ClusterChoice } from '../../placement/cluster-choices.ts'
import type { LimitsJson } from '../../api/sessions/limits.ts'
import type { MeJson } from '../../api/sign-in/me-json.ts'
import type { SessionJson } from '../../api/sessions/session-json.ts'

/** A session as the API shows it to its owner; times are ISO 8601, of the server's clock. */
export type SessionView = SessionJson

/** What runs in a session. */
export interface RunningCode {
  /** The paths of notebooks and consoles with a busy kernel. */
  readonly notebooks: readonly string[]
  /** The number of terminals in which a program runs; null if unknown. */
  readonly terminalPrograms: number | null
}

/** The current usage of a session, as in the event `usage`. */
export type SessionUsage = Pick<SessionView, 'id' | 'cpuPercent' | 'memoryBytes'> &
  Partial<Pick<SessionView, 'lastUsedAt' | 'stopsAt' | 'stopsFor'>>

export type LimitsView = LimitsJson

/** Where the user can start a session. */
export interface SessionChoices {
  readonly clusters: readonly ClusterChoice[]
}

export type Me = MeJson

/** A list as the API returns it. */
export interface Items<T> {
  readonly items: readonly T[]
}

/** A page of a list; `next` is the cursor of the next page, null on the last one. */
export interface Page<T> extends Items<T> {
  readonly next: string | null
}
