import type { Config } from '../../config.ts'
import { AtelierError } from '../../errors.ts'
import type { Session, SharedApp } from '../session.ts'

/** The users who can get access to web apps of others, as the administrator decides. Each value includes the ones before it. */
type Sharing = Config['sessions']['share_apps']

type SharedSession = Pick<Session, 'id' | 'epoch' | 'sharedApps'>

interface Viewer {
  readonly port: number
  readonly user: string
  readonly end: () => void
}

/** Returns the apps of a session that are open for others now. */
export function sharedAppsOf({ epoch, sharedApps }: SharedSession): readonly SharedApp[] {
  return sharedApps?.filter((app) => app.epoch === epoch) ?? []
}

/** Returns the shared apps after a change of one app. Without `users`, the app is closed for others. */
export function withShared(
  session: SharedSession,
  port: number,
  users?: readonly string[] | null,
): readonly SharedApp[] {
  const others = sharedAppsOf(session).filter((app) => app.port !== port)
  return users === undefined ? others : [...others, { port, epoch: session.epoch, users }]
}

/** Decides which users may open the web apps of others, and closes their connections when that ends. */
export class AppSharing {
  readonly #allowed: () => Sharing
  readonly #viewers = new Map<string, Set<Viewer>>()

  /** `allowed` returns what the administrator allows now. */
  constructor({ allowed }: { readonly allowed: () => Sharing }) {
    this.#allowed = allowed
  }

  /** What the administrator allows. */
  get allowed(): Sharing {
    return this.#allowed()
  }

  /** Returns whether the owner has opened the app for this user, and the administrator allows it. */
  isOpenTo(session: SharedSession, port: number, user: string): boolean {
    const app = sharedAppsOf(session).find((each) => each.port === port)
    if (app === undefined) return false
    return app.users === null
      ? this.allowed === 'everyone'
      : this.allowed !== 'nobody' && app.users.includes(user)
  }

  /** Calls `end` when the user may no longer open the app. Returns a function that cancels this. */
  follow({ id }: SharedSession, port: number, user: string, end: () => void): () => void {
    const viewers = this.#viewers.get(id) ?? new Set()
    this.#viewers.set(id, viewers)
    const viewer = { port, user, end }
    viewers.add(viewer)
    return () => {
      viewers.delete(viewer)
      if (viewers.size === 0 && this.#viewers.get(id) === viewers) this.#viewers.delete(id)
    }
  }

  /** Closes the connections of users who may no longer open an app of this session. */
  check(session: SharedSession): void {
    for (const { port, user, end } of this.#viewers.get(session.id) ?? []) {
      if (!this.isOpenTo(session, port, user)) end()
    }
  }

  /** Throws SHARING_NOT_ALLOWED if an owner may not open an app for these users; null means everybody. */
  requireAllowed(users: readonly string[] | null): void {
    const { allowed } = this
    if (allowed === 'everyone' || (allowed === 'users' && users !== null)) return
    const message =
      allowed === 'users'
        ? 'You can open web apps only for users whom you name (sessions.share_apps).'
        : undefined
    throw new AtelierError('SHARING_NOT_ALLOWED', message)
  }
}
