import { setTimeout as delay } from 'node:timers/promises'
import { nanoid } from 'nanoid'
import { isFinal } from '../../placement/session-state.ts'
import type { Session } from '../../sessions/session.ts'
import type { KnownPublications } from '../known-publications.ts'
import type { Publication } from '../publication.ts'
import type { AppSessions } from './app-sessions.ts'
import { isAwake, pausedUntil } from './next-app-step.ts'
import { type ReconcileApps, refusalOf, toProblem } from './reconcile-apps.ts'

const POLL_INTERVAL_MS = 20

interface WakerDeps {
  readonly known: Pick<KnownPublications, 'get' | 'read'>
  readonly appSessions: AppSessions
  readonly reconciler: Pick<ReconcileApps, 'follow' | 'noteCrash'>
}

/** Starts the current version of an app for its visitors. */
export class Waker {
  readonly #deps: WakerDeps
  /** The starts in progress, which all visitors of an app share. */
  readonly #starts = new Map<string, Promise<void>>()

  constructor(deps: WakerDeps) {
    this.#deps = deps
  }

  /** Returns the session of the app, if it answers requests. */
  awakeSession(id: string): Session | undefined {
    const publication = this.#deps.known.get(id)
    const session = publication && this.#deps.appSessions.find(publication, publication.current)
    return session && isAwake(session) ? session : undefined
  }

  /** Wakes an app. Resolves when it is awake, when it pauses after a failure, or when `signal` is aborted. */
  async wake(id: string, signal: AbortSignal): Promise<void> {
    while (!signal.aborted && this.awakeSession(id) === undefined) {
      const publication = this.#deps.known.get(id)
      if (publication?.current?.form !== 'app' || this.isPaused(publication)) return
      const start =
        this.#starts.get(id) ?? this.#start(publication).finally(() => this.#starts.delete(id))
      this.#starts.set(id, start)
      await start
      await delay(POLL_INTERVAL_MS)
    }
  }

  isPaused({ crash }: Publication): boolean {
    return Date.now() < pausedUntil(crash)
  }

  async #start(cached: Publication): Promise<void> {
    const { appSessions, reconciler, known } = this.#deps
    const session = appSessions.find(cached, cached.current)
    if (session !== undefined && !isFinal(session.state) && session.state !== 'Lost') return
    // A failure must be on record before the next start hides it.
    if (session !== undefined) await reconciler.follow(session)
    const publication = await known.read(cached.id)
    if (!publication?.current || this.isPaused(publication)) return
    const refusal = await appSessions.start(publication, publication.current).catch(refusalOf)
    if (refusal === undefined) return
    await reconciler.noteCrash(publication, nanoid(), toProblem(`It could not start. ${refusal}`))
    await known.read(cached.id)
  }
}
