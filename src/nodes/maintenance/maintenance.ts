import type { Member, Membership } from '../../../cluster/index.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import { takesSessions } from '../../placement/placement-strategies.ts'
import type { Session } from '../../sessions/session.ts'
import type { Deadline } from '../cluster-node.ts'
import type { KnownNodes } from '../known-nodes.ts'
import { hasPassed, isDuringMaintenance, openUntil } from './deadlines.ts'
import { healthOf } from '../health/node-health.ts'

interface MaintenanceDeps {
  readonly nodes: Pick<KnownNodes, 'get' | 'all' | 'now'>
  readonly membership: Pick<Membership, 'members' | 'local'>
  readonly externalClusters: Pick<ExternalClusters, 'isShared'>
  /** Returns true if one of these nodes has room for the session. */
  readonly hasRoom: (session: Session, members: readonly Member[]) => boolean
}

/** Answers from memory what the deadlines of drains mean for sessions, jobs and schedules. */
export class Maintenance {
  readonly #deps: MaintenanceDeps

  constructor(deps: MaintenanceDeps) {
    this.#deps = deps
  }

  /** Returns the deadline that ends this session, if any. */
  ofSession({ node, cluster, startedAt }: Session): Deadline | undefined {
    const { deadline } = this.#deps.nodes.get(node) ?? {}
    return deadline && cluster === null && startedAt <= deadline.at ? deadline : undefined
  }

  /** Returns the deadline that ends this job if it still runs then. A job that has not begun by then waits instead. */
  ofJob({ node, cluster, submittedAt }: WorkbenchJob): Deadline | undefined {
    const { nodes, externalClusters } = this.#deps
    const { deadline } = nodes.get(node) ?? {}
    const waits = submittedAt === null && hasPassed(deadline, nodes.now())
    return waits || externalClusters.isShared(cluster) ? undefined : deadline
  }

  /** Returns the ms until the deadline of a node, negative after it. Undefined without one, and if the node retires. */
  timeLeft(node: string): number | undefined {
    const { deadline, isRetiring } = this.#deps.nodes.get(node) ?? {}
    return deadline && !isRetiring ? deadline.at.getTime() - this.#deps.nodes.now() : undefined
  }

  /** Returns the nodes with a deadline that take work if no other node does, best first. Work that can wait needs no time left. */
  lastResorts(mayWait: boolean): readonly string[] {
    const { nodes } = this.#deps
    return openUntil(nodes.all(), mayWait ? -Infinity : nodes.now())
  }

  /** True if a node takes sessions now. */
  hasNode(): boolean {
    return this.#openAfter(this.#deps.nodes.now()).length > 0
  }

  /** True if another healthy node has room for the session, and would run it for longer than its own does. */
  canMove(session: Session): boolean {
    const { nodes, hasRoom } = this.#deps
    const deadline = this.ofSession(session)
    if (deadline === undefined) return false
    const open = this.#openAfter(Math.max(deadline.at.getTime(), nodes.now()))
    return hasRoom(
      session,
      open.filter(({ name }) => healthOf(nodes.get(name) ?? {}).state === 'healthy'),
    )
  }

  /** True while a maintenance leaves no node that could start a job, or while this node leaves schedules to others. */
  holdsSchedules(): boolean {
    const { nodes, membership } = this.#deps
    const { local } = membership
    if (local.state === 'leaving') return true
    // Without its homes, this node cannot read the scripts.
    if (!this.canStart(local) && this.#openAfter(nodes.now()).some((each) => this.canStart(each)))
      return true
    return nodes.all().some(({ deadline }) => hasPassed(deadline, nodes.now())) && !this.hasNode()
  }

  /** False if the checks of a node fail. By default, that is this node. */
  canStart({ name }: Pick<Member, 'name'> = this.#deps.membership.local): boolean {
    return this.#deps.nodes.get(name)?.startProblem === undefined
  }

  /** True if a node belongs to the cluster, but is shutting down or does not respond. */
  isAbsent(node: string): boolean {
    const { nodes, membership } = this.#deps
    const isAlive = membership
      .members()
      .some(({ name, state }) => name === node && state === 'alive')
    return nodes.get(node) !== undefined && !isAlive
  }

  /** Returns the nodes that have no deadline and take sessions, or have a deadline after this time. */
  #openAfter(time: number): readonly Member[] {
    const { nodes, membership } = this.#deps
    const later = openUntil(nodes.all(), time)
    return membership
      .members()
      .filter((member) =>
        nodes.get(member.name)?.deadline === undefined
          ? takesSessions(member)
          : member.state === 'alive' && later.includes(member.name),
      )
  }

  /** True if a server was in maintenance at this time, by the database's clock. */
  covers(time: Date): boolean {
    return isDuringMaintenance(this.#deps.nodes.all(), time.getTime())
  }
}
