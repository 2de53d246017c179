import { z } from 'zod'
import type { Origin } from '../../audit/audit-event.ts'
import { asAtelierError } from '../../errors.ts'
import type { Moved, SessionRemoval } from '../../files/protocol.ts'
import type { Log } from '../../log.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import { newSessionId, SESSION_ID } from '../../sessions/session-id.ts'
import type { SessionStore } from '../../sessions/session-store.ts'
import { DOCTOR_SESSION, savesWorkspace, type Session } from '../../sessions/session.ts'
import { startBody } from '../sessions/session-json.ts'
import type { FileServers } from './file-servers.ts'

/** The name of a session's state in the bin: its id, with a number if that name was taken. */
const STATE_IN_BIN = /\/files\/[0-9a-z]{12}(?:\.\d+)?$/

const { shape } = startBody
/** Users can edit the stored settings. A restart checks them against the user's limits. */
const storedSettings = z.object({
  name: shape.name.catch(null),
  python: shape.python.catch(null),
  r: shape.r.catch(null),
  profile: shape.profile.catch(null),
  folder: shape.folder.catch(null),
  cluster: shape.cluster.catch(null),
  options: shape.options.catch(null),
})

interface SessionBinDeps {
  readonly fileServers: Pick<FileServers, 'request' | 'requestOnce'>
  readonly store: Pick<SessionStore, 'insertStopped' | 'removals' | 'some'>
  readonly sessionCache: Pick<SessionCache, 'apply' | 'get'>
  readonly node: string
  readonly log: Log
}

/** Keeps the saved state of removed sessions in the bins of their owners, and restores sessions from there. */
export class SessionBin {
  readonly #deps: SessionBinDeps

  constructor(deps: SessionBinDeps) {
    this.#deps = deps
  }

  /**
   * Moves the state of a removed session to the bin. It only logs a failure, because users must be able to remove
   * sessions while their home is unavailable. The state then stays where it is, until `collect` moves it.
   */
  async put(session: Session): Promise<void> {
    if (!savesWorkspace(session)) return
    const { id, user, name, python, r, profile, folder, cluster, options } = session
    const settings = { name, python, r, profile, folder, cluster, options }
    await this.#move(user, { id, name, settings, forGood: name === DOCTOR_SESSION })
  }

  /** Moves the states to the bin that earlier removals have left behind. A missing row alone proves no removal. */
  async collect(user: string): Promise<void> {
    const { fileServers, store, sessionCache } = this.#deps
    const request = { operation: 'saved-sessions', ask: {} }
    const saved = await fileServers.request(user, z.array(z.string()), request)
    const unknown = saved.filter((id) => SESSION_ID.test(id) && sessionCache.get(id) === undefined)
    if (unknown.length === 0) return
    const removed = await store.removals(unknown)
    const existing = new Set((await store.some(unknown)).map(({ id }) => id))
    for (const id of removed.keys()) if (!existing.has(id)) await this.#move(user, { id })
  }

  /**
   * Restores an entry of the bin as a stopped session. Returns undefined if the entry is no session. The session gets a
   * new id, because nodes remember the old one as removed.
   */
  async restore(
    user: string,
    path: string,
    origin: Origin | undefined,
  ): Promise<Moved | undefined> {
    if (!STATE_IN_BIN.test(path)) return undefined
    const { fileServers, store, sessionCache, node } = this.#deps
    try {
      const request = { operation: 'removed-session', ask: { path } }
      const settings = await fileServers.request(user, storedSettings.nullable(), request)
      if (settings === null) return undefined
      const id = newSessionId()
      // The row comes first, so that the state stays in the bin if this node fails.
      sessionCache.apply([
        await store.insertStopped({ ...settings, id, user, ide: 'rstudio', node, origin }),
      ])
      const move = { operation: 'restore-session', ask: { path, id } }
      const newPath = await fileServers.request(user, z.string(), move)
      const note = 'The session is back on the home page. Choose "Start again" there.'
      return { path, newPath, problem: null, code: null, note }
    } catch (error) {
      const { code, message } = asAtelierError(error)
      return { path, newPath: null, problem: message, code }
    }
  }

  async #move(user: string, ask: SessionRemoval): Promise<void> {
    const { fileServers, log } = this.#deps
    await fileServers
      .requestOnce(user, z.null(), { operation: 'remove-session', ask })
      .catch((error: unknown) => {
        log.warn(
          { err: error, session: ask.id, user },
          'cannot move the state of a removed session to the bin',
        )
      })
  }
}
