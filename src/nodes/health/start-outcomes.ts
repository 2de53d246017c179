import { asAtelierError, type ErrorCode } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { Placement } from '../../placement/placement.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import type { SessionStore } from '../../sessions/session-store.ts'
import type { Session, StartFailure } from '../../sessions/session.ts'
import { runKey } from '../../sessions/take-back/session-copy.ts'
import type { NodeStore } from '../cluster-node.ts'

const NO_ROOM: readonly ErrorCode[] = ['NO_NODE', 'LIMIT_REACHED', 'GPUS_IN_USE']

interface StartOutcomesDeps {
  readonly placement: Pick<Placement, 'place'>
  readonly store: Pick<SessionStore, 'retryStart'>
  readonly nodeStore: Pick<NodeStore, 'noteFailedRun' | 'clearFailedRuns'>
  readonly sessionCache: SessionCache
  readonly log: Log
}

/** Gives a failed start a second try on another node. If that try succeeds, the first node was at fault. */
export class StartOutcomes {
  readonly #deps: StartOutcomesDeps

  constructor(deps: StartOutcomesDeps) {
    this.#deps = deps
  }

  /** Moves a session whose start has failed. Returns false if it must fail instead. Throws DATABASE_UNAVAILABLE. */
  async retry(session: Session, failure: StartFailure): Promise<boolean> {
    const { placement, store, sessionCache, log } = this.#deps
    const { id, user, node, epoch, version, isMovable } = session
    if (!isMovable) return false
    const request = { user, seed: id, work: session, except: [node] }
    try {
      await placement.place(request, async (to) => {
        const moved = await store.retryStart(id, version, to, { ...failure, node, epoch })
        if (moved === undefined) return
        sessionCache.apply([moved])
        log.warn(
          { session: id, reason: failure.reason, to },
          'a session failed to start, and tries another node',
        )
      })
      return true
    } catch (error) {
      if (NO_ROOM.includes(asAtelierError(error).code)) return false
      throw error
    }
  }

  /** Notes what a session that has become ready shows about its nodes. Throws DATABASE_UNAVAILABLE. */
  async succeeded({ id, user, node, failedStart }: Session): Promise<void> {
    const { nodeStore, log } = this.#deps
    await nodeStore.clearFailedRuns(node)
    if (failedStart === undefined || failedStart.lacksAccount) return
    const { epoch, ranUserCode } = failedStart
    const run = { id: runKey({ id, epoch }), user, ranUserCode }
    if (await nodeStore.noteFailedRun(failedStart.node, run)) {
      log.warn({ node: failedStart.node, session: id }, 'demoted a node whose starts fail')
    }
  }
}
