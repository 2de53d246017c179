import { z } from 'zod'
import type { DeadlineChange } from '../../nodes/cluster-node.ts'
import { withSeen } from '../../system/seen-query.ts'
import { CommandFailure } from '../failure.ts'
import { ApiCalls } from './api-calls.ts'

// A loose object, so that --json prints all fields of the API.
const nodeBody = z.looseObject({
  name: z.string(),
  state: z.string(),
  draining: z.boolean(),
  retiring: z.boolean().optional(),
  retiredAt: z.string().optional(),
  deadline: z
    .looseObject({ at: z.string(), reason: z.string().nullable(), passed: z.boolean() })
    .optional(),
  health: z.looseObject({ state: z.string(), reason: z.string().nullable() }).optional(),
  drainVersion: z.int().optional(),
  deadAt: z.string().optional(),
  fenceProblem: z.string().optional(),
  version: z.string(),
  sessions: z.int(),
  jobs: z.int(),
  load: z.number().nullable(),
  unreachable: z.array(z.string()),
  clockAheadMs: z.number().nullish(),
  startedAt: z.string(),
  seenAt: z.string(),
  leaseUntil: z.string(),
  leftAt: z.string().nullable(),
  lostAt: z.string().nullable(),
})

const workItem = z.object({
  id: z.string(),
  user: z.string(),
  ide: z.string().default('job'),
  state: z.string(),
  cpuPercent: z.number().nullish(),
})

export type NodeWork = z.infer<typeof workItem>

export type ClusterNode = z.infer<typeof nodeBody>

export class ClusterNodes extends ApiCalls {
  /** Returns all nodes, including those that are offline. */
  async list(): Promise<readonly ClusterNode[]> {
    const answer = await this.client.request('GET', '/api/v1/nodes')
    return z.object({ items: z.array(nodeBody) }).parse(answer).items
  }

  /** Returns the node with this name. Throws CommandFailure NODE_NOT_FOUND. */
  async find(name: string): Promise<ClusterNode> {
    const found = (await this.list()).find((node) => node.name === name)
    if (found) return found
    throw new CommandFailure('NODE_NOT_FOUND', `The node ${name} does not exist.`)
  }

  /** Returns the sessions and jobs of a node that have not ended. */
  async workOf(name: string): Promise<readonly NodeWork[]> {
    const answer = await this.client.request('GET', `${pathOf(name)}/sessions`)
    const { items, jobs } = z
      .object({ items: z.array(workItem), jobs: z.array(workItem).default([]) })
      .parse(answer)
    return [...items.filter(({ state }) => state !== 'Stopped' && state !== 'Failed'), ...jobs]
  }

  /** Stops placing new sessions on a node, which keeps its current ones. Throws a CommandFailure if a deadline is ignored. */
  async drain(name: string, change?: DeadlineChange): Promise<ClusterNode> {
    const node = nodeBody.parse(
      await this.client.request('POST', await this.#drainPath(name, 'drain'), change),
    )
    if (!change?.deadline || node.deadline !== undefined) return node
    const message = `${name} is draining without a deadline, because the node that answered needs an upgrade.`
    throw new CommandFailure('DEADLINE_IGNORED', message)
  }

  /** Drains a node for good. */
  async retire(name: string, change?: DeadlineChange): Promise<ClusterNode> {
    return nodeBody.parse(
      await this.client.request('POST', await this.#drainPath(name, 'retire'), change),
    )
  }

  /** Allows new sessions on a drained node again. */
  async undrain(name: string): Promise<ClusterNode> {
    return nodeBody.parse(await this.client.request('POST', await this.#drainPath(name, 'undrain')))
  }

  /** Declares that the server of a node is off. */
  async declareDead(name: string, force = false): Promise<ClusterNode> {
    return nodeBody.parse(
      await this.client.request('POST', `${pathOf(name)}/declare-dead?force=${force}`),
    )
  }

  /** Removes a node that is offline. */
  async remove(name: string): Promise<void> {
    await this.client.request('DELETE', pathOf(name))
  }

  /** Names the node's state, so that a node that hangs cannot apply the request after a later one. */
  async #drainPath(name: string, verb: string): Promise<string> {
    const node = (await this.list()).find((each) => each.name === name)
    return withSeen(`${pathOf(name)}/${verb}`, { drainVersion: node?.drainVersion })
  }
}

function pathOf(name: string): string {
  return `/api/v1/nodes/${encodeURIComponent(name)}`
}
