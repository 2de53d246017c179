import type { Membership } from '../../../cluster/index.ts'
import type { Audit } from '../../audit/audit-event.ts'
import type { Config } from '../../config.ts'
import { errorMessage } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import { runSiteProgram } from '../../system/site-program.ts'
import type { Task } from '../../system/task.ts'
import type { NodeRow, NodeStore } from '../cluster-node.ts'
import type { KnownNodes } from '../known-nodes.ts'
import type { NodeLease } from '../node-lease.ts'
import { nodeState } from '../nodes.ts'
import type { FindAddressUser } from './address-user.ts'
import type { DeadServers } from './dead-servers.ts'
import { type FenceStep, fenceStep } from './fence-step.ts'

const PROGRAM_MS = 90_000
/** The time between two attempts for one server, in ms. It is longer than an attempt, so two never overlap. */
const RETRY_MS = 120_000

const STILL_ANSWERS = 'A server still answers at its address, so its sessions may be running.'

interface FenceServersDeps {
  readonly config: {
    readonly cluster: Pick<Config['cluster'], 'fence_program' | 'fence_after_seconds'>
  }
  readonly nodes: Pick<KnownNodes, 'all' | 'readAll'>
  readonly store: Pick<NodeStore, 'claimFencing' | 'noteFenceProblem'>
  readonly membership: Pick<Membership, 'get'>
  readonly lease: Pick<NodeLease, 'heldFor' | 'duration'>
  readonly sessionCache: Pick<SessionCache, 'all'>
  readonly findAddressUser: FindAddressUser
  readonly deadServers: Pick<DeadServers, 'declare'>
  readonly audit: Audit
  readonly log: Log
}

/** Switches off lost servers with the site's program, so that their sessions can start again. One node makes each attempt. */
export class FenceServers implements Task {
  readonly name = 'fence-servers'
  readonly period = 2000
  readonly #deps: FenceServersDeps

  constructor(deps: FenceServersDeps) {
    this.#deps = deps
  }

  /** Throws DATABASE_UNAVAILABLE. */
  async run(signal: AbortSignal): Promise<void> {
    const { config, sessionCache, store, log } = this.#deps
    const { fence_program: program } = config.cluster
    if (program === undefined) return
    const lost = sessionCache.all().filter(({ state }) => state === 'Lost')
    for (const name of new Set(lost.map(({ node }) => node))) {
      const due = await this.#due(name)
      if (due === undefined || signal.aborted || !(await store.claimFencing(due.node, RETRY_MS)))
        continue
      const problem = await this.#attempt(due.node, program, signal)
      if (problem === undefined) continue
      log.error({ node: name, problem }, 'did not fence a lost server')
      await store.noteFenceProblem(name, problem)
    }
  }

  /** Decides from the current rows; undefined if there is nothing to do. */
  async #due(name: string): Promise<{ node: NodeRow; step: FenceStep } | undefined> {
    const { config, membership, lease } = this.#deps
    await this.#deps.nodes.readAll()
    const nodes = this.#deps.nodes
      .all()
      .map((row) => ({ ...row, state: nodeState(row, membership.get(row.name)) }))
    const node = nodes.find((each) => each.name === name)
    if (node === undefined) return undefined
    const after = config.cluster.fence_after_seconds * 1000
    const step = fenceStep(node, { nodes, after, connectedFor: lease.heldFor() - lease.duration })
    return step.do === 'nothing' ? undefined : { node, step }
  }

  /** Returns the problem if the server is still lost and was not switched off. */
  async #attempt(node: NodeRow, program: string, signal: AbortSignal): Promise<string | undefined> {
    const { findAddressUser, deadServers, audit, log } = this.#deps
    const { name, url } = node
    const { answers, successor } = await findAddressUser(node)
    // A node that has restarted without its database sends no gossip.
    if (answers && successor === undefined) return STILL_ANSWERS
    // That question takes seconds, in which the node may have returned.
    const { step } = (await this.#due(name)) ?? {}
    if (step === undefined) return undefined
    if (step.do === 'refuse') return step.reason
    // The program could switch off the new owner of the address.
    if (successor !== undefined) {
      if (!answers) return `Its address now belongs to ${successor}, which does not respond either.`
      log.warn({ node: name, successor }, 'another node has the address of a lost server')
      audit.record({ action: 'node.replaced', details: { node: name, successor } })
      await deadServers.declare(name)
      return undefined
    }
    const environment = { ATELIER_NODE_NAME: name, ATELIER_NODE_URL: url }
    try {
      await runSiteProgram({ program, environment, timeout: PROGRAM_MS, signal })
    } catch (error) {
      return `cluster.fence_program ${errorMessage(error)}`
    }
    log.warn({ node: name }, 'fenced a lost server')
    audit.record({ action: 'node.fenced', details: { node: name } })
    await deadServers.declare(name)
    return undefined
  }
}
