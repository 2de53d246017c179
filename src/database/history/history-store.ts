import type { HistoryQuery, PlacedEntry, UserUse } from './history-entry.ts'

/**
 * Stores ended sessions and jobs. Every method throws DATABASE_UNAVAILABLE if the database does not
 * respond.
 */
export interface HistoryStore {
  /** Returns matching runs, latest end first. */
  list(query: HistoryQuery): Promise<readonly PlacedEntry[]>
  /** Returns the user's resource use since then, including active runs. */
  use(user: string, since: Date): Promise<UserUse>
  /**
   * Deletes the sessions and measurements of runs that ended more than `days` days ago.
   * Returns the number of deleted sessions.
   */
  prune(days: number): Promise<number>
}
