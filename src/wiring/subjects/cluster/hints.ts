import type { ApiTokens } from '../../../auth/api-tokens.ts'
import { notify, sendHint } from '../../../database/hints.ts'
import { ReportMissedHints } from '../../../nodes/missed-hints.ts'
import { SyncSessionCache } from '../../../sessions/session-cache.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'
import type { SignInSubject } from '../access/sign-in.ts'
import type { WorkSubject } from '../work/work.ts'

/** Time without hints in ms after which a test hint is sent. */
const HINT_SILENCE_MS = 10_000

interface HintsDeps {
  readonly work: WorkSubject
  readonly signIn: SignInSubject
  readonly apiTokens: ApiTokens
}

/** Keeping what a node has in memory current, even if hints get lost. */
export function wireHints(
  { node, database, hints, joined }: OpenedNode,
  { work, signIn, apiTokens }: HintsDeps,
): Subject {
  const { users, signOuts } = signIn
  return {
    tasks: [
      new SyncSessionCache({
        readers: [
          work.sessionReader,
          work.jobReader,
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
        run: async () => checkHints({ hints, database, node }),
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
