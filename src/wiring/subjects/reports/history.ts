import { historyRoutes } from '../../../api/admin/history.ts'
import { usageRoutes } from '../../../api/admin/usage.ts'
import type { Api } from '../../../api/api.ts'
import { BillRuns } from '../../../database/bill-runs.ts'
import { KeepHistory } from '../../../database/keep-history.ts'
import type { PostgresSampleStore } from '../../../database/stores/monitoring/sample-store.ts'
import { PostgresUsageStore } from '../../../database/stores/monitoring/usage-store.ts'
import { PostgresHistoryStore } from '../../../database/stores/sessions/history-store.ts'
import { findGroups } from '../../../system/accounts/accounts.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { SessionsSubject } from '../work/sessions.ts'
import type { WorkSubject } from '../work/work.ts'

interface HistoryDeps {
  readonly work: WorkSubject
  readonly removeState: SessionsSubject['removeState']
  readonly samples: PostgresSampleStore
}

/** Ended sessions and jobs, and reports of their usage. */
export function wireHistory(
  { live, database }: OpenedNode,
  { work, removeState, samples }: HistoryDeps,
) {
  const { sessionStore: sessions } = work
  const history = new PostgresHistoryStore({ database })
  const pastUse = new PostgresUsageStore({ database })
  const billRuns = new BillRuns({ store: pastUse, groupsOf: (user) => findGroups(user) })
  const days = () => live.config.jobs.history_days
  return {
    pastUse,
    routes(api: Api) {
      historyRoutes(api, { history })
      usageRoutes(api, { pastUse, billRuns })
    },
    tasks: [billRuns, new KeepHistory({ samples, history, sessions, removeState, days })],
  }
}
