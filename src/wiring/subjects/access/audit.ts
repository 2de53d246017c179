import { auditRoutes } from '../../../api/admin/audit.ts'
import type { Api } from '../../../api/api.ts'
import { AuditLog } from '../../../audit/audit-log.ts'
import { chainKey } from '../../../audit/chain.ts'
import { PruneAudit } from '../../../audit/prune-audit.ts'
import { Spool } from '../../../audit/spool.ts'
import { dataPaths } from '../../../config.ts'
import { PostgresAuditStore } from '../../../database/stores/audit/audit-store.ts'
import type { HintedTask } from '../../../system/task.ts'
import type { OpenedNode } from '../../joined-cluster.ts'

/** The audit log of a node. `hint` runs a task. */
export function wireAudit(opened: OpenedNode, hint: (task: HintedTask) => void) {
  const { live, node, log, database, clusterKey } = opened
  const store = new PostgresAuditStore({ database })
  const spool = new Spool({ directory: dataPaths(live.config).audit, log })
  const key = chainKey(clusterKey)
  const audit = new AuditLog({ node, log, store, key, spool, hint: () => hint('store-audit') })
  const prune = new PruneAudit({
    node,
    log,
    store,
    key,
    days: () => live.config.audit.retention_days,
  })
  live.onOutcome((details) =>
    audit.record({ action: 'mistakes' in details ? 'config.refused' : 'config.reloaded', details }),
  )
  live.onChange(() => hint(prune.name))
  return {
    audit,
    spool,
    routes: (api: Api) => auditRoutes(api, { auditStore: store }),
    tasks: [audit, prune],
  }
}
