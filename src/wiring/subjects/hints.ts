import { notify, sendHint } from '../../database/hints.ts'
import { ReportMissedHints } from '../../nodes/missed-hints.ts'
import { SyncSessionCache } from '../../sessions/session-cache.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

/** Time without hints in ms after which a test hint is sent. */
const HINT_SILENCE_MS = 10_000

type Parts = Shared<'sessionServices' | 'jobServices' | 'signInServices' | 'apiTokens'>

/** Keeping what a node has in memory current, even if hints get lost. */
export function wireHints(
  { node, database, hints, joined }: OpenedNode,
  { sessionServices, jobServices, signInServices, apiTokens }: Parts,
): Subject {
  const { users, signOuts } = signInServices
  return {
    tasks: [
      new SyncSessionCache({
        readers: [
          sessionServices.reader,
          jobServices.reader,
          joined.nodes,
          users,
          { resync: () => signOuts.refresh() },
          { resync: () => apiTokens.refresh() },
        ],
      }),
      new ReportMissedHints({
        failures: () => database.failures,
        report: () => notify(database, { kind: 'missed', id: node }),
      }),
      {
        name: 'prove-hearing',
        period: 5000,
        activate: async () => checkHints({ hints, database, node }),
      },
    ],
  }
}

/**
 * Verifies that this node receives hints. If no node has sent one for a while, this node sends an
 * echo that all nodes receive. For example, a connection pooler may accept LISTEN but never deliver
 * notifications.
 */
function checkHints({
  hints,
  database,
  node,
}: Pick<OpenedNode, 'hints' | 'database' | 'node'>): void {
  if (hints.record.silence >= HINT_SILENCE_MS) sendHint(database, { kind: 'echo', id: node })
}
