import { setTimeout as delay } from 'node:timers/promises'
import type { Origin } from '../audit/audit-event.ts'
import { AtelierError } from '../errors.ts'
import type { ClusterOptions } from '../launcher/cluster-options.ts'
import { withShared } from './web-apps/app-sharing.ts'
import {
  type AppTables,
  chooseApp,
  chooseAppAgain,
  type ChosenApp,
} from '../ides/apps/chosen-app.ts'
import type { FieldValues } from '../ides/apps/field-values.ts'
import type { RequestedVersions } from '../environments/versions.ts'
import type { ResourceRequest } from '../placement/chosen-resources.ts'
import { grantRun, type RunGrantDeps } from './run-grant.ts'
import type { SessionCache } from './session-cache.ts'
import { stoppedBy, type Stopper, stoppedWhileLost } from './lost-sentences.ts'
import { RESUMING, stopToResume, willResume } from './maintenance-stops.ts'
import { ATTEMPTS, OnceStarted, SessionRows } from './session-rows.ts'
import { newSessionId } from './session-id.ts'
import type { Placement } from '../placement/placement.ts'
import type { IdeName } from '../config/ide-names.ts'
import { type Session } from './session.ts'
import { isFinal } from '../placement/session-state.ts'
import type { Idempotency, SessionChanges, SessionStore } from './session-store.ts'

/** How long a removal waits for the bin, in ms. A slow home finishes the move afterwards. */
const BIN_WAIT_MS = 3000

/**
 * A condition that the session must meet before a change; otherwise PRECONDITION_FAILED is thrown.
 */
export type Precondition = (session: Session) => boolean

/** A session started by this request or by an earlier one with the same key. */
interface StartedSession {
  readonly session: Session
  readonly replayed: boolean
}

interface SessionsDeps extends RunGrantDeps {
  readonly store: SessionStore
  readonly sessionCache: SessionCache
  readonly apps: () => AppTables
  readonly placement: Pick<Placement, 'place' | 'placeOn'>
  /** How long a session can be kept in advance, in ms. */
  readonly maxKeepMs: () => number
  readonly reconcile: (id: string) => void
  /** Moves what a removed session has saved to its owner's bin. */
  readonly removeState?: (session: Session) => Promise<void>
}

/**
 * The operations of users on sessions. Each one writes the requested state, and the reconciler
 * carries it out.
 */
export class Sessions {
  readonly #deps: SessionsDeps
  readonly #rows: SessionRows
  readonly #once: OnceStarted

  constructor(deps: SessionsDeps) {
    this.#deps = deps
    this.#rows = new SessionRows(deps)
    this.#once = new OnceStarted(deps)
  }

  /** Returns the user's sessions, oldest first. */
  listSessions(user: string): readonly Session[] {
    return inOrder(this.#deps.sessionCache.ofUser(user))
  }

  /** Returns the sessions of all users, oldest first. */
  allSessions(): readonly Session[] {
    return inOrder(this.#deps.sessionCache.all())
  }

  /**
   * Returns the user's session with this id. Throws SESSION_NOT_FOUND, also for other users'
   * sessions.
   */
  getSession(user: string, id: string): Session {
    const session = this.#deps.sessionCache.get(id)
    if (session?.user !== user) throw new AtelierError('SESSION_NOT_FOUND')
    return session
  }

  /**
   * Does the same as `getSession`, but also finds a session that another node started a moment ago.
   * Requests begin with this method.
   */
  async findSession(user: string, id: string): Promise<Session> {
    await this.lookUp(id)
    return this.getSession(user, id)
  }

  /** Does the same as `getSession`, but reads the row first, for decisions that must not rest on an outdated cache. */
  async readSession(user: string, id: string): Promise<Session> {
    await this.#rows.readAgain(id)
    return this.getSession(user, id)
  }

  /**
   * Returns the session with this id, of any user. Reads the database if the session is not in
   * memory, because another node may have started it a moment ago.
   */
  async lookUp(id: string): Promise<Session | undefined> {
    const known = this.#deps.sessionCache.get(id)
    if (known !== undefined || this.#deps.sessionCache.isRemoved(id)) return known
    await this.#rows.readAgain(id).catch(() => undefined)
    return this.#deps.sessionCache.get(id)
  }

  /**
   * Starts a session. If an earlier request had the key in `once`, returns that request's session
   * instead. Throws IDEMPOTENCY_KEY_REUSED if that request was different. Throws IDE_NOT_ALLOWED,
   * PROFILE_UNKNOWN, CLUSTER_UNKNOWN, IDE_MISSING, IDE_INSTALLING or VERSION_UNUSABLE before
   * anything is written, LIMIT_REACHED if the user has too many sessions, and NO_NODE or GPUS_IN_USE if
   * no node accepts it. A named `node` gets the session even while draining; if it cannot, this throws
   * NODE_NOT_FOUND or NO_NODE.
   */
  async startSession(
    user: string,
    wanted: {
      ide: IdeName
      name: string | null
      profile: string | null
      folder?: string | null
      /** The Launcher cluster; null for the default one. */
      cluster?: string | null
      options?: ClusterOptions | null
      node?: string | null
      origin?: Origin | undefined
      fields?: FieldValues
      /** The scheme and host of the request. */
      address?: string
      /** The app of a publication. If it `replaces` a running version, both may run for a moment. */
      published?: { readonly app: ChosenApp; readonly replaces: boolean }
    } & RequestedVersions,
    once?: Idempotency,
  ): Promise<StartedSession> {
    const replayed = await this.#once.replay(user, once)
    if (replayed !== undefined) {
      this.#deps.reconcile(replayed.id)
      return { session: replayed, replayed: true }
    }
    const id = newSessionId()
    const { node: named = null, fields = {}, address = '', published, ...rest } = wanted
    const app = published?.app ?? chooseApp(this.#deps.apps(), wanted.ide, fields, address)
    const { most: limit, ...granted } = await grantRun(this.#deps, user, wanted, app)
    const most = limit !== null && published?.replaces ? limit + 1 : limit
    const insert = async (node: string) => {
      const session = { id, ...rest, ...granted, node, evenIfDrained: named !== null }
      return this.#rows.cacheRow(await this.#once.insert(session, most, once))
    }
    const inserted = await (named === null
      ? this.#deps.placement.place({ user, seed: id, work: granted }, insert)
      : this.#deps.placement.placeOn(named, insert, { work: granted }))
    // Another request with the same key was faster.
    if (inserted === undefined) return this.startSession(user, wanted, once)
    this.#deps.reconcile(id)
    return { session: inserted, replayed: false }
  }

  /**
   * Ends a session whose start returned an error although its row was written; otherwise a user who
   * retries would have two.
   */
  async withdraw(session: Session): Promise<void> {
    if (!this.#once.isUnwanted(session)) return
    if (!isFinal(session.state)) {
      await this.stopSession(session.user, session.id, { force: true })
    } else if (await this.#deps.store.remove(session.id, session.version)) {
      this.#once.forget(session.id)
      this.#deps.sessionCache.remove(session.id)
    }
  }

  /**
   * Renames a session. If a version is given and the session has another one, throws
   * VERSION_CONFLICT.
   */
  async renameSession(
    user: string,
    id: string,
    { name, version }: { name: string | null; version?: number | undefined },
    precondition?: Precondition,
  ): Promise<Session> {
    return this.#change(user, id, (session) => {
      requireThat(session, precondition)
      if (version !== undefined && version !== session.version) {
        throw new AtelierError('VERSION_CONFLICT')
      }
      return { name }
    })
  }

  /**
   * Keeps a session until the given time regardless of its limits; null applies the limits again.
   * Throws SESSION_ENDED if the session is stopping or has ended, and BAD_REQUEST if the time is in
   * the past or too far ahead. With `onlyLonger`, a later time stays.
   */
  async keepSession(
    user: string,
    id: string,
    until: Date | null,
    { onlyLonger = false } = {},
  ): Promise<Session> {
    return this.#change(user, id, ({ desired, state, keepUntil }) => {
      if (desired !== 'running' || isFinal(state)) throw new AtelierError('SESSION_ENDED')
      if (until !== null) checkKeep(until, this.keepUntilAtMost())
      if (onlyLonger && Number(keepUntil) >= Number(until)) return undefined
      return { keepUntil: until }
    })
  }

  /**
   * Opens a web app of the session for these users, or for everybody if `users` is null. Without
   * `users`, closes it for all others. Throws SESSION_ENDED if a session that has ended would be
   * opened.
   */
  async shareApp(
    user: string,
    id: string,
    port: number,
    users?: readonly string[] | null,
    origin?: Origin,
  ): Promise<Session> {
    const changes = (session: Session) => {
      if (users !== undefined && isFinal(session.state)) throw new AtelierError('SESSION_ENDED')
      return { sharedApps: withShared(session, port, users) }
    }
    return this.#change(user, id, changes, origin)
  }

  /** Returns the latest time until which a session can be kept. */
  keepUntilAtMost(): Date {
    return new Date(Date.now() + this.#deps.maxKeepMs())
  }

  /**
   * Stops a session, or kills it if `force` is set. A session that has ended stays as it is, but does not resume. A
   * session on a lost server becomes Stopped at once; if the server returns, it ends the remaining processes.
   */
  async stopSession(
    user: string,
    id: string,
    { force, by = 'owner' }: { readonly force: boolean; readonly by?: Stopper },
    precondition?: Precondition,
  ): Promise<Session> {
    const stopped = await this.#change(user, id, (current) => {
      requireThat(current, precondition)
      const { desired, state } = current
      const wanted = force || desired === 'killed' ? 'killed' : 'stopped'
      if (isFinal(state)) {
        if (!willResume(current)) return undefined
        return { desired: wanted, reason: stoppedBy(by, 'Stopped'), stopReason: null }
      }
      if (wanted === desired && state === 'Stopping' && !willResume(current)) return undefined
      if (state === 'Lost') {
        const reason = stoppedWhileLost(by)
        return { desired: wanted, state: 'Stopped', reason, stopReason: null, location: null }
      }
      const how = wanted === 'killed' ? 'Killed' : 'Stopped'
      const why =
        by === 'owner'
          ? { stopReason: null }
          : { stopReason: stoppedBy(by, how), stopCode: 'administrator' as const }
      return { desired: wanted, state: 'Stopping', reason: null, ...why }
    })
    this.#deps.reconcile(id)
    return stopped
  }

  /** Removes a session that has ended, and moves its saved state to the bin. Throws SESSION_NOT_ENDED. */
  async removeSession(user: string, id: string, precondition?: Precondition): Promise<void> {
    const { store, sessionCache, removeState } = this.#deps
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const session = await this.readSession(user, id)
      requireThat(session, precondition)
      if (!isFinal(session.state)) throw new AtelierError('SESSION_NOT_ENDED')
      if (!(await store.remove(id, session.version))) continue
      sessionCache.remove(id)
      await Promise.race([removeState?.(session), delay(BIN_WAIT_MS, undefined, { ref: false })])
      return
    }
    throw new AtelierError('VERSION_CONFLICT')
  }

  /** Stops a session so that it starts again, on the node that placement prefers. Throws SESSION_ENDED. */
  async moveSession(user: string, id: string, origin?: Origin): Promise<Session> {
    const changes = (session: Session) => {
      if (willResume(session)) return undefined
      if (session.desired !== 'running' || canRestart(session))
        throw new AtelierError('SESSION_ENDED')
      return stopToResume('to move to another server')
    }
    return this.#change(user, id, changes, origin)
  }

  /**
   * Starts a session again that has ended or is lost. It keeps its id, so that open pages connect
   * again. A lost session starts on another node if possible. Throws SESSION_NOT_LOST if the session
   * has not ended, NO_NODE if no node accepts it, and the errors of `startSession` if its owner may
   * not start such a session any more. `resources` replace those of the last run.
   */
  async restartSession(
    user: string,
    id: string,
    precondition?: Precondition,
    origin?: Origin,
    resources?: ResourceRequest,
  ): Promise<Session> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      // This node may not know yet that the session has just ended or was marked as lost.
      if (!canRestart(await this.findSession(user, id))) await this.#rows.readAgain(id)
      const session = this.getSession(user, id)
      requireThat(session, precondition)
      if (!canRestart(session)) throw new AtelierError('SESSION_NOT_LOST')
      // A lost session still counts towards the limits, with what it was granted.
      const isLost = session.state === 'Lost'
      if (isLost && resources !== undefined)
        throw new AtelierError(
          'BAD_REQUEST',
          'profile: stop the lost session to change its profile.',
        )
      const wanted = { ...session, ...resources }
      const app = isLost ? undefined : session.app && chooseAppAgain(this.#deps.apps(), session.app)
      const grant = isLost ? undefined : await grantRun(this.#deps, user, wanted, app)
      const request = {
        user,
        seed: id,
        work: grant ?? session,
        ...(isLost && { last: session.node }),
      }
      const restarted = await this.#deps.placement.place(request, async (node) =>
        this.#rows.cacheRow(
          await this.#deps.store.restart(id, session.version, node, grant, origin),
        ),
      )
      if (restarted !== undefined) {
        this.#deps.reconcile(id)
        return restarted
      }
      await this.#rows.readAgain(id)
    }
    throw new AtelierError('VERSION_CONFLICT')
  }

  /**
   * Starts a session again with other resources. One that has not ended stops first, and a node starts it later. It keeps
   * running if that start would be refused now. Throws like `restartSession`, and STATE_CHANGED if it already waits for a start.
   */
  async changeResources(
    user: string,
    id: string,
    resources: ResourceRequest,
    precondition?: Precondition,
    origin?: Origin,
  ): Promise<Session> {
    const session = await this.readSession(user, id)
    if (isFinal(session.state))
      return this.restartSession(user, id, precondition, origin, resources)
    const app = session.app && chooseAppAgain(this.#deps.apps(), session.app)
    const grant = await grantRun(this.#deps, user, { ...session, ...resources }, app)
    // Its own GPUs become free.
    const gpus = Math.max(0, (grant.options?.gpus ?? 0) - (session.options?.gpus ?? 0))
    const work = { ...grant, options: { ...grant.options, gpus } }
    await this.#deps.placement.place({ user, seed: id, work }, async () => undefined)
    const changes = (current: Session): SessionChanges => {
      requireThat(current, precondition)
      if (willResume(current) || current.epoch !== session.epoch)
        throw new AtelierError('STATE_CHANGED', 'This session is already starting again.')
      return {
        ...stopToResume(RESUMING.profile, 'profile'),
        ...(current.desired === 'killed' && { desired: 'killed' }),
        ...(canRestart(current) && { state: 'Stopped', location: null }),
        profile: resources.profile,
        options: resources.options ?? null,
      }
    }
    const stopping = await this.#change(user, id, changes, origin)
    this.#deps.reconcile(id)
    return stopping
  }

  async #change(
    user: string,
    id: string,
    changes: (session: Session) => SessionChanges | undefined,
    origin?: Origin,
  ): Promise<Session> {
    await this.findSession(user, id)
    return this.#rows.change(() => this.getSession(user, id), changes, origin)
  }
}

function canRestart({ state }: Session): boolean {
  return isFinal(state) || state === 'Lost'
}

function inOrder(sessions: readonly Session[]): readonly Session[] {
  return sessions.toSorted(
    (a, b) => a.createdAt.getTime() - b.createdAt.getTime() || (a.id < b.id ? -1 : 1),
  )
}

function requireThat(session: Session, precondition: Precondition | undefined): void {
  if (precondition?.(session) === false) throw new AtelierError('PRECONDITION_FAILED')
}

function checkKeep(until: Date, atMost: Date): void {
  if (until.getTime() <= Date.now()) {
    throw new AtelierError('BAD_REQUEST', 'until: must be in the future.')
  }
  if (until.getTime() > atMost.getTime()) {
    const latest = atMost.toISOString()
    throw new AtelierError('BAD_REQUEST', `until: must not be later than ${latest}.`)
  }
}
