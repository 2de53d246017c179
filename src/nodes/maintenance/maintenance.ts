import type { Membership } from '../../../cluster/index.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import { takesSessions } from '../../sessions/placement.ts'
import type { Session } from '../../sessions/session.ts'
import type { Deadline } from '../cluster-node.ts'
import type { KnownNodes } from '../known-nodes.ts'
import { hasPassed, isDuringMaintenance, openUntil } from './deadlines.ts'

interface MaintenanceParts {
  readonly nodes: Pick<KnownNodes, 'get' | 'all' | 'now'>
  readonly membership: Pick<Membership, 'members'>
  readonly externalClusters: Pick<ExternalClusters, 'isShared'>
}

/** Answers from memory what the deadlines of drains mean for sessions, jobs and schedules. */
export class Maintenance {
  readonly #parts: MaintenanceParts

  constructor(parts: MaintenanceParts) {
    this.#parts = parts
  }

  /** Returns the deadline that ends this session, if any. */
  ofSession({ node, cluster, startedAt }: Session): Deadline | undefined {
    const { deadline } = this.#parts.nodes.get(node) ?? {}
    return deadline && cluster === null && startedAt <= deadline.at ? deadline : undefined
  }

  /** Returns the deadline that ends this job if it still runs then. A job that has not begun by then waits instead. */
  ofJob({ node, cluster, submittedAt }: WorkbenchJob): Deadline | undefined {
    const { nodes, externalClusters } = this.#parts
    const { deadline } = nodes.get(node) ?? {}
    const waits = submittedAt === null && hasPassed(deadline, nodes.now())
    return waits || externalClusters.isShared(cluster) ? undefined : deadline
  }

  /** Returns the ms until the deadline of a node, negative after it; undefined without one. */
  timeLeft(node: string): number | undefined {
    const { deadline } = this.#parts.nodes.get(node) ?? {}
    return deadline && deadline.at.getTime() - this.#parts.nodes.now()
  }

  /** Returns the nodes with a deadline that take work if no other node does, best first. Work that can wait needs no time left. */
  lastResorts(mayWait: boolean): readonly string[] {
    const { nodes } = this.#parts
    return openUntil(nodes.all(), mayWait ? -Infinity : nodes.now())
  }

  /** True if a node has no deadline and takes sessions, or has a deadline after this time. By default, that is now. */
  hasNode(after = this.#parts.nodes.now()): boolean {
    const { nodes, membership } = this.#parts
    const later = openUntil(nodes.all(), after)
    return membership
      .members()
      .some((member) =>
        nodes.get(member.name)?.deadline === undefined
          ? takesSessions(member)
          : member.state === 'alive' && later.includes(member.name),
      )
  }

  /** True if another node would run the session for longer than its own does. */
  canMove(session: Session): boolean {
    const deadline = this.ofSession(session)
    if (deadline === undefined) return false
    return this.hasNode(Math.max(deadline.at.getTime(), this.#parts.nodes.now()))
  }

  /** True while a maintenance leaves no node that could start a job. */
  holdsSchedules(): boolean {
    const { nodes } = this.#parts
    return nodes.all().some(({ deadline }) => hasPassed(deadline, nodes.now())) && !this.hasNode()
  }

  /** True if a server was in maintenance at this time, by the database's clock. */
  covers(time: Date): boolean {
    return isDuringMaintenance(this.#parts.nodes.all(), time.getTime())
  }
}
