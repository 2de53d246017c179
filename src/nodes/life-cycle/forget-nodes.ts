import type { Audit } from '../../audit/audit-event.ts'
import type { Log } from '../../log.ts'
import { willResume } from '../../sessions/maintenance-stops.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import type { Task } from '../../system/task.ts'
import { isExpected, type NodeRow, type NodeStore } from '../cluster-node.ts'
import type { KnownNodes } from '../known-nodes.ts'
import type { NodeLease } from '../node-lease.ts'

/** How long a dead or retired node stays, in ms. An administrator's next command still finds it. */
const GRACE_MS = 60_000

interface ForgetNodesDeps {
  readonly nodes: Pick<KnownNodes, 'all' | 'now'>
  readonly store: Pick<NodeStore, 'forget'>
  readonly lease: Pick<NodeLease, 'heldFor' | 'duration'>
  readonly sessionCache: Pick<SessionCache, 'all'>
  /** Returns the node through which all users connect. Another one would take its place. */
  readonly entrance: () => string | undefined
  readonly forgetAfterMs: () => number
  readonly audit: Audit
  readonly log: Log
}

/** Removes nodes that are gone and hold nothing. If such a node starts again, it joins as a new one. */
export class ForgetNodes implements Task {
  readonly name = 'forget-nodes'
  readonly period = 2000
  readonly #deps: ForgetNodesDeps

  constructor(deps: ForgetNodesDeps) {
    this.#deps = deps
  }

  /** Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    const { nodes, store, lease, sessionCache, entrance, forgetAfterMs, audit, log } = this.#deps
    // After an outage of the database, the other nodes need time to renew their leases.
    if (lease.heldFor() < lease.duration) return
    for (const node of nodes.all()) {
      const { name } = node
      if (!isGone(node, nodes.now(), forgetAfterMs()) || name === entrance()) continue
      // While its node is listed, a session waits for room on another one.
      if (sessionCache.all().some((session) => session.node === name && willResume(session)))
        continue
      if (!(await store.forget(node))) continue
      log.info({ node: name }, 'forgot a node that is gone')
      audit.record({ action: 'node.forgotten', details: { node: name } })
    }
  }
}

/** True if a node has been away long enough. Times are in ms, by the database's clock. */
function isGone(node: NodeRow, now: number, forgetAfterMs: number): boolean {
  const { lostAt, deadAt, draining } = node
  if (lostAt === null) return false
  const awayMs = now - (deadAt ?? lostAt).getTime()
  if (!isExpected(node)) return awayMs >= Math.min(GRACE_MS, forgetAfterMs)
  // A server in maintenance must still be drained when it returns.
  return !draining && awayMs >= forgetAfterMs
}
