import { z } from 'zod'
import type { ApiClient } from './api-client.ts'
import { CommandFailure } from '../failure.ts'

// A loose object, so that --json prints all fields of the API.
const nodeBody = z.looseObject({
  name: z.string(),
  state: z.string(),
  draining: z.boolean(),
  version: z.string(),
  sessions: z.int(),
  jobs: z.int(),
  load: z.number().nullable(),
  // Nodes of release e6071a9 do not send these two.
  unreachable: z.array(z.string()).default([]),
  clockAheadMs: z.number().nullish(),
  startedAt: z.string(),
  seenAt: z.string(),
  leftAt: z.string().nullable(),
  lostAt: z.string().nullable(),
})

/** A node as the API returns it. */
export type ClusterNode = z.infer<typeof nodeBody>

/** Calls the API for the nodes of the cluster. */
export class ClusterNodes {
  readonly #client: Pick<ApiClient, 'request'>

  constructor(options: { readonly client: Pick<ApiClient, 'request'> }) {
    this.#client = options.client
  }

  /** Returns all nodes, including those that are offline. */
  async list(): Promise<readonly ClusterNode[]> {
    const answer = await this.#client.request('GET', '/api/v1/nodes')
    return z.object({ items: z.array(nodeBody) }).parse(answer).items
  }

  /** Returns the node with this name. Throws CommandFailure NODE_NOT_FOUND. */
  async find(name: string): Promise<ClusterNode> {
    const found = (await this.list()).find((node) => node.name === name)
    if (found) return found
    throw new CommandFailure('NODE_NOT_FOUND', `The node ${name} does not exist.`)
  }

  /** Stops placing new sessions on a node, which keeps its current ones. */
  async drain(name: string): Promise<ClusterNode> {
    return nodeBody.parse(await this.#client.request('POST', `${pathOf(name)}/drain`))
  }

  /** Allows new sessions on a drained node again. */
  async undrain(name: string): Promise<ClusterNode> {
    return nodeBody.parse(await this.#client.request('POST', `${pathOf(name)}/undrain`))
  }

  /** Removes a node that is offline. */
  async remove(name: string): Promise<void> {
    await this.#client.request('DELETE', pathOf(name))
  }
}

function pathOf(name: string): string {
  return `/api/v1/nodes/${encodeURIComponent(name)}`
}
