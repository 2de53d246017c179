import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../../log.ts'
import { stopToResume } from '../../sessions/maintenance-stops.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import type { SessionStore } from '../../sessions/session-store.ts'
import { isFinal } from '../../placement/session-state.ts'
import { type Needs, readiness } from '../node-checks.ts'

/** systemd/atelier.service creates this file if the node stops because its whole server shuts down. */
export const SHUTDOWN_FILE = '/run/atelier-sessions/shutdown'

const POLL_INTERVAL_MS = 500
/** systemd forces a shutdown after 30 minutes, and jobs need their time too. */
const MAX_MS = 20 * 60_000
/** How long database or Launcher may be away, in ms. After that, atelier-sessions.service stops what is left. */
const OUTAGE_MS = 30_000

interface ShutdownDeps {
  readonly node: string
  readonly store: Pick<SessionStore, 'update'>
  readonly sessionCache: SessionCache
  readonly needs: Needs
  /** Called every few seconds at least, with the number of sessions that have not ended. */
  readonly onWait: (sessions: number) => void
  readonly log: Log
}

/**
 * Stops the sessions of this server as a deadline does, and waits for their end. If the node left first, they would be
 * Lost, and a start on another node would delete the workspace that R is still saving.
 */
export async function stopAtShutdown(deps: ShutdownDeps): Promise<void> {
  const { node, store, sessionCache, needs, onWait, log } = deps
  const changes = stopToResume('because its server shuts down')
  const left = () =>
    sessionCache
      .all()
      .filter((each) => each.node === node && each.cluster === null && !isFinal(each.state))
  const beganAt = performance.now()
  let readyAt = beganAt
  while (left().length > 0) {
    if (performance.now() > Math.min(beganAt + MAX_MS, readyAt + OUTAGE_MS)) {
      return log.warn(
        { sessions: left().length },
        'the node leaves before its sessions have stopped',
      )
    }
    onWait(left().length)
    if (Object.values(await readiness(needs)).every(Boolean)) {
      readyAt = performance.now()
      // The next round repeats a change that fails.
      await Promise.allSettled(
        left()
          .filter(({ desired }) => desired === 'running')
          .map(async ({ id, version }) => {
            const changed = await store.update(id, version, changes)
            if (changed !== undefined) sessionCache.apply([changed])
          }),
      )
    }
    await delay(POLL_INTERVAL_MS)
  }
}
