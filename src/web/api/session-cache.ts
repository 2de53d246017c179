import type { QueryClient, QueryKey } from '@tanstack/react-query'
import type { NoticeJson } from '../../api/admin/notice-json.ts'
import type { IdeStatus } from '../../ides/ide.ts'
import { newerOf, withoutSession, withSession, withUsage } from './session-list.ts'
import type { SessionUsage, SessionView } from './session-view.ts'

export const KEYS = {
  me: ['me'],
  home: ['home'],
  ides: ['ides'],
  versions: ['versions'],
  profiles: ['profiles'],
  limits: ['limits'],
  sessionChoices: ['session-choices'],
  sessions: ['sessions'],
  session: (id: string) => ['session', id],
  running: (id: string) => ['running', id],
  tokens: ['tokens'],
  nodes: ['nodes'],
  notices: ['notices'],
  projects: ['projects'],
  nodeSessions: (name: string) => ['node-sessions', name],
} as const

/** Writes data from actions and events into the query cache; older versions never replace newer ones. */
export class SessionCache {
  readonly #queries: QueryClient

  constructor({ queries }: { queries: QueryClient }) {
    this.#queries = queries
  }

  /** Stores a session unless a newer version is known. */
  async apply(session: SessionView): Promise<void> {
    await this.#change(KEYS.sessions, (list: readonly SessionView[]) => withSession(list, session))
    this.#queries.setQueryData<SessionView>(KEYS.session(session.id), (known) =>
      newerOf(known, session),
    )
  }

  async remove(id: string): Promise<void> {
    await this.#change(KEYS.sessions, (list: readonly SessionView[]) => withoutSession(list, id))
    await this.#queries.invalidateQueries({ queryKey: KEYS.session(id) })
  }

  /** Returns the newest known version of a session. */
  latest(id: string): SessionView | undefined {
    const list = this.#queries.getQueryData<readonly SessionView[]>(KEYS.sessions)
    return (
      list?.find((session) => session.id === id) ?? this.#queries.getQueryData(KEYS.session(id))
    )
  }

  usage(usage: readonly SessionUsage[]): void {
    this.#update(KEYS.sessions, (list: readonly SessionView[]) => withUsage(list, usage))
  }

  /** Stores the state of all IDEs. */
  ides(ides: readonly IdeStatus[]): void {
    this.#queries.setQueryData(KEYS.ides, ides)
  }

  notices(notices: readonly NoticeJson[]): void {
    this.#queries.setQueryData(KEYS.notices, notices)
  }

  /** Reads all visible sessions and IDEs again. */
  async refresh(): Promise<void> {
    await Promise.all([
      this.#queries.invalidateQueries({ queryKey: KEYS.ides }),
      this.#queries.invalidateQueries({ queryKey: KEYS.sessions }),
      this.#queries.invalidateQueries({ queryKey: ['session'] }),
    ])
  }

  // A running read may have started before the change, so it is cancelled and repeated.
  async #change<T>(queryKey: QueryKey, change: (known: T) => T): Promise<void> {
    const reading = this.#queries.isFetching({ queryKey }) > 0
    if (reading) await this.#queries.cancelQueries({ queryKey })
    this.#update(queryKey, change)
    if (reading) void this.#queries.invalidateQueries({ queryKey })
  }

  /** Keeps the time of the last read, because the next one depends on it. */
  #update<T>(queryKey: QueryKey, change: (known: T) => T): void {
    const updatedAt = this.#queries.getQueryState(queryKey)?.dataUpdatedAt ?? 0
    this.#queries.setQueryData<T>(
      queryKey,
      (known) => (known === undefined ? undefined : change(known)),
      { updatedAt },
    )
  }
}
