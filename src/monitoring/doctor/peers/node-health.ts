import { PostgresNodeStore } from '../../../database/stores/nodes/node-store.ts'
import type { NodeRow } from '../../../nodes/cluster-node.ts'
import { healthOf } from '../../../nodes/health/node-health.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { failed, ok, skipped, warning, type Check, type Finding } from '../check.ts'
import { listed } from './doctor-peers.ts'

/** Reports the running nodes that take no new work, or that come last because their starts fail. */
export const nodeHealth: Check = {
  name: 'node-health',
  area: 'cluster',
  looksAt: 'whether all running nodes can start sessions and jobs',
  dependsOn: ['database', 'home-marker', 'disk'],
  async run({ database, life }) {
    if ((await life()) !== 'runs') return skipped('The node of this server does not run.')
    const rows = await new PostgresNodeStore({ database: await database() }).all()
    return judgedHealth(rows.filter(({ leased }) => leased))
  },
}

/** Returns the finding for the running nodes. A demoted node is no failure, because its cause may be over. */
export function judgedHealth(
  rows: readonly Pick<NodeRow, 'name' | 'startProblem' | 'demotedAt'>[],
): Finding {
  const sick = rows
    .map((row) => ({ name: row.name, ...healthOf(row) }))
    .filter(({ state }) => state !== 'healthy')
  if (sick.length === 0) return ok('All running nodes pass their checks.')
  const says = sick.map(({ name, state, reason }) => `${name} is ${state}. ${reason}`).join(' ')
  const fix = `Repair ${listed(sick.map(({ name }) => name))}, and then run there: ${ownCommand('doctor --user NAME')}`
  return sick.some(({ state }) => state === 'unhealthy') ? failed(says, fix) : warning(says, fix)
}
