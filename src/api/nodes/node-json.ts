import { z } from 'zod'
import { JOB_STATES } from '../../jobs/workbench-job.ts'
import { NODE_STATES, type NodeView } from '../../nodes/cluster-node.ts'
import { hasPassed } from '../../nodes/maintenance/deadlines.ts'
import { type Session } from '../../sessions/session.ts'
import { SESSION_STATES } from '../../placement/session-state.ts'
import { numberOrNull, optionalText, textList, textOrNull, time } from '../response-fields.ts'
import { ideName } from '../sessions/ide-name.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { deadlineResponse, deadlineJson, type SessionExtras } from '../sessions/session-json.ts'
import { healthOf, NODE_HEALTHS } from '../../nodes/health/node-health.ts'

/** A node as administrators see it. */
export const nodeResponse = z
  .object({
    name: z.string(),
    state: z
      .enum(NODE_STATES)
      .describe(
        'Failed: the node does not respond. Lost: its lease has expired too, and its sessions are marked as lost. Offline: it shut down normally.',
      ),
    draining: z.boolean().describe('True while it keeps its sessions but gets no new ones.'),
    drainVersion: z.int().optional().describe('Increases with each drain, retirement and undrain.'),
    deadline: deadlineResponse
      .extend({ passed: z.boolean().describe("True once it has passed, by the database's clock.") })
      .optional()
      .describe(
        'The deadline of its drain. Until then it gets the work that no other node accepts.',
      ),
    retiring: z
      .boolean()
      .optional()
      .describe('True while it drains to leave for good. It then accepts no work at all.'),
    retiredAt: time
      .optional()
      .describe('When the retiring node was found empty, so that its server may be switched off.'),
    health: z
      .object({
        state: z
          .enum(NODE_HEALTHS)
          .describe(
            'Unhealthy: its checks fail, and it starts no work. Demoted: its starts fail, and it gets only work that no other node accepts.',
          ),
        reason: textOrNull.describe('Why it is not healthy, in sentences.'),
      })
      .optional()
      .describe('Whether it can start work; missing while it has no lease.'),
    memory: z
      .object({ totalBytes: z.number(), availableBytes: z.number() })
      .optional()
      .describe('The memory of its server; missing if unknown.'),
    gpus: z
      .object({ total: z.int(), used: z.int() })
      .optional()
      .describe('The GPUs of its server; missing if it assigns none.'),
    deadAt: time
      .optional()
      .describe('When its server was declared dead or fenced, until it returns.'),
    fenceProblem: optionalText.describe('Why its lost server was not switched off.'),
    version: z.string().describe('The Atelier version.'),
    url: z.string().describe('The URL at which other nodes reach it.'),
    self: z.boolean().describe('True for the node that responds to this request.'),
    sessions: z.int().describe('Number of its sessions that have not ended.'),
    jobs: z.int().describe('Number of Workbench jobs on it. They end if the server shuts down.'),
    load: numberOrNull.describe('Load average of one minute per processor; null if unknown.'),
    joinedAt: time.describe('When a node with this name first joined.'),
    startedAt: time,
    seenAt: time.describe('When it last renewed its lease.'),
    leaseUntil: time.describe('When its lease expires or expired.'),
    leftAt: time.nullable().describe('When it shut down normally; null if it did not.'),
    lostAt: time
      .nullable()
      .describe('When the other nodes marked it as lost; null if they did not.'),
    roundTripMs: numberOrNull.describe(
      'Gossip round-trip time from the node that responds; null if unknown.',
    ),
    unreachable: textList.describe(
      'The running nodes between which and this one no connection is possible.',
    ),
    databaseMs: numberOrNull.describe(
      'Duration of its last lease renewal in the database; null if unknown.',
    ),
    listening: z
      .boolean()
      .nullable()
      .describe('False while it gets no notifications from the database; null if unknown.'),
    clockAheadMs: numberOrNull.describe(
      "By how much its clock is ahead of the database's; negative if it is behind, null if unknown.",
    ),
  })
  .meta({ id: 'Node', description: 'A node of the cluster.' })

/** All nodes, sorted by name. */
export const nodesResponse = z.object({ items: z.array(nodeResponse) })

/** A session as administrators see it: its owner and state, not its content. */
export const nodeSessionResponse = z
  .object({
    id: z.string(),
    user: z.string(),
    name: textOrNull.describe('The name that the owner gave it.'),
    ide: ideName,
    state: z.enum(SESSION_STATES),
    createdAt: time,
    lastUsedAt: time,
    cpuPercent: numberOrNull.describe('Percent of one processor; null if unknown.'),
    version: z.int().describe('Increases with every change of the session.'),
    run: z.int().optional().describe('Increases each time the session is started again.'),
  })
  .meta({ id: 'NodeSession', description: 'A session of any user, as administrators see it.' })

export const nodeWorkResponse = z.object({
  items: z.array(nodeSessionResponse),
  jobs: z.array(
    z.object({ id: z.string(), user: z.string(), name: z.string(), state: z.enum(JOB_STATES) }),
  ),
})

export type NodeJson = DeepReadonly<z.input<typeof nodeResponse>>

export type NodeSessionJson = DeepReadonly<z.input<typeof nodeSessionResponse>>

export function nodeJson(node: NodeView): NodeJson {
  const { deadline, now, memory, gpus, retiredAt, deadAt, fenceProblem } = node
  return {
    name: node.name,
    state: node.state,
    draining: node.draining,
    drainVersion: node.drainVersion ?? 0,
    ...(deadline && {
      deadline: { ...deadlineJson(deadline), passed: hasPassed(deadline, now.getTime()) },
    }),
    ...(node.isRetiring && { retiring: true }),
    ...(retiredAt && { retiredAt: retiredAt.toISOString() }),
    ...(node.leased && { health: healthOf(node) }),
    ...(memory && { memory }),
    ...(gpus && {
      gpus: {
        total: gpus.devices.length,
        used: gpus.devices.filter(({ jobId }) => jobId !== null).length,
      },
    }),
    ...(deadAt && { deadAt: deadAt.toISOString() }),
    ...(fenceProblem !== undefined && { fenceProblem }),
    version: node.version,
    url: node.url,
    self: node.self,
    sessions: node.sessions,
    jobs: node.jobs,
    load: node.load,
    joinedAt: node.joinedAt.toISOString(),
    startedAt: node.startedAt.toISOString(),
    seenAt: node.renewedAt.toISOString(),
    leaseUntil: node.leaseUntil.toISOString(),
    leftAt: node.leftAt?.toISOString() ?? null,
    lostAt: node.lostAt?.toISOString() ?? null,
    roundTripMs: node.roundTripMs,
    unreachable: node.unreachable,
    databaseMs: node.databaseMs,
    listening: node.listening,
    clockAheadMs: node.clockAheadMs,
  }
}

export function nodeSessionJson(
  session: Session,
  extras: Pick<SessionExtras, 'report'>,
): NodeSessionJson {
  const { id, user, name, ide, state, createdAt, version } = session
  const { cpuPercent, lastUsedAt } = extras.report(session)
  const times = {
    createdAt: createdAt.toISOString(),
    lastUsedAt: new Date(lastUsedAt).toISOString(),
  }
  return { id, user, name, ide, state, ...times, cpuPercent, version, run: session.epoch }
}
