import { hostname } from 'node:os'
import type { SecureContext } from 'node:tls'
import { Agent, request } from 'undici'
import { z } from 'zod'
import { AtelierError, systemCode } from '../../errors.ts'
import { fromLines } from '../../launcher/service/live-stream.ts'
import type { NodeRow } from '../cluster-node.ts'
import { HOP_HEADER, type SealedHops } from './sealed-hops.ts'
import type { Member, Membership } from '../../../cluster/index.ts'
import type { Log } from '../../log.ts'
import { type Needs, readiness } from '../node-checks.ts'

const CONNECT_TIMEOUT_MS = 2000
const READY_MS = 3000
const REACH_MS = 4000
const RESOLVE_MS = 3000
/** Maximum number of nodes that resolve a name. If they can, the others can too. */
const RESOLVING_NODES = 3
/** Stands for the browser in requests that nodes send on their own. */
const NO_CLIENT = { address: '', scheme: 'http' } as const

const addresses = z.array(z.string().max(64)).max(64)

/** Another node that can be sent requests. */
export interface PeerAddress {
  readonly name: string
  readonly url: string
}

/**
 * Sends this node's own requests to other nodes. Throws NODE_UNREACHABLE if there is no valid
 * response.
 */
export class PeerClient {
  readonly #hops: Pick<SealedHops, 'seal'>
  readonly #agent: Agent

  constructor({
    hops,
    trust,
  }: {
    hops: Pick<SealedHops, 'seal'>
    trust?: SecureContext | undefined
  }) {
    this.#hops = hops
    this.#agent = new Agent({
      connect: {
        timeout: CONNECT_TIMEOUT_MS,
        ...(trust && { secureContext: trust }),
      },
      allowH2: false,
      headersTimeout: 10_000,
      bodyTimeout: 0,
    })
  }

  async get(peer: PeerAddress, path: string, signal: AbortSignal): Promise<unknown> {
    const body = await this.#request(peer, path, signal)
    return body.json()
  }

  /** Returns the response body unchanged. */
  async bytes(peer: PeerAddress, path: string, signal: AbortSignal): Promise<Buffer> {
    const body = await this.#request(peer, path, signal)
    return Buffer.from(await body.arrayBuffer())
  }

  /** Yields the JSON lines of a streamed response until it ends or `signal` is aborted. */
  async *lines(peer: PeerAddress, path: string, signal: AbortSignal): AsyncGenerator<unknown> {
    yield* fromLines(await this.#request(peer, path, signal))
  }

  async close(): Promise<void> {
    await this.#agent.destroy()
  }

  async #request({ name, url }: PeerAddress, path: string, signal: AbortSignal) {
    const hop = this.#hops.seal(
      { method: 'GET', url: path },
      { session: '-', to: name, client: NO_CLIENT },
    )
    const headers = { [HOP_HEADER]: hop }
    const { statusCode, body } = await request(new URL(path, url), {
      headers,
      signal,
      dispatcher: this.#agent,
    })
    if (statusCode === 200) return body
    await body.dump()
    throw new AtelierError('NODE_UNREACHABLE')
  }
}

/**
 * True if the node with this name reports within 3 s that it is ready, including its Launcher and
 * its own database connection. Always true for this node itself.
 */
export async function isPeerReady(
  peer: PeerAddress,
  own: string,
  client: Pick<PeerClient, 'get'>,
): Promise<boolean> {
  if (peer.name === own) return true
  return client.get(peer, '/ready', AbortSignal.timeout(READY_MS)).then(
    () => true,
    () => false,
  )
}

/** The result of an HTTP connection test to a node. */
export interface Reach {
  readonly reached: boolean
  /** The system or TLS error code; null if the node was reached, or if another node responded. */
  readonly code: string | null
}

/** Tests whether the node with this name responds at this URL. */
export async function reach(
  client: Pick<PeerClient, 'get'>,
  name: string,
  url: string,
): Promise<Reach> {
  try {
    await client.get({ name, url }, '/health', AbortSignal.timeout(REACH_MS))
    return { reached: true, code: null }
  } catch (error) {
    const code = systemCode(error)
    if (error instanceof Error && error.name === 'TimeoutError') {
      return { reached: false, code: 'ETIMEDOUT' }
    }
    return { reached: false, code: code === 'NODE_UNREACHABLE' ? null : (code ?? 'UNKNOWN') }
  }
}

/**
 * Returns the IP addresses to which other nodes resolve this host's name. Nodes that do not respond
 * are left out.
 */
export async function resolvedByPeers(
  nodes: readonly NodeRow[],
  own: string,
  client: Pick<PeerClient, 'get'>,
): Promise<readonly (readonly string[])[]> {
  const resolving = nodes
    .filter(({ name, leased }) => leased && name !== own)
    .slice(0, RESOLVING_NODES)
  const path = `/peer/v1/addresses/${encodeURIComponent(hostname())}`
  const answers = await Promise.all(
    resolving.map((peer) =>
      client
        .get(peer, path, AbortSignal.timeout(RESOLVE_MS))
        .then((answer) => [addresses.parse(answer)])
        .catch(() => []),
    ),
  )
  return answers.flat()
}

interface FallbackNodeDeps {
  readonly needs: Needs
  readonly membership: Pick<Membership, 'members' | 'local'>
  /** True if the other node reports that it is ready. */
  readonly isReady: (member: Member) => Promise<boolean>
  /** Reads what this node has missed. Without that, users would see the state from before the outage again. */
  readonly catchUp: () => Promise<unknown>
  readonly log: Log
}

/** Finds a fallback node for API requests while this node has lost its database or Launcher. */
export class FallbackNode {
  readonly #deps: FallbackNodeDeps
  #name: string | undefined
  #finding: Promise<void> | undefined
  /** Counts the calls of `release`. A check that began before the last one is out of date. */
  #releases = 0

  constructor(deps: FallbackNodeDeps) {
    this.#deps = deps
  }

  /**
   * The name of the fallback node after the last check; undefined if this node needs none or no
   * other node is ready.
   */
  get name(): string | undefined {
    return this.#name
  }

  /** Checks this node and the others. Simultaneous callers share one check. */
  async find(): Promise<void> {
    this.#finding ??= this.#find().finally(() => (this.#finding = undefined))
    await this.#finding
  }

  /** Stops using a fallback node. Call it when this node has just been found ready. */
  async release(): Promise<void> {
    this.#releases++
    if (this.#name !== undefined && (await this.#catchUp())) this.#use(undefined, [])
  }

  async #find(): Promise<void> {
    const releases = this.#releases
    const usable = Object.entries(await readiness(this.#deps.needs))
    const missing = usable.filter(([, isUsable]) => !isUsable).map(([name]) => name)
    const isReady = missing.length === 0 && (this.#name === undefined || (await this.#catchUp()))
    const node = isReady ? undefined : await this.#findReady()
    if (releases === this.#releases) this.#use(node, missing)
  }

  #use(node: string | undefined, missing: readonly string[]): void {
    if (node === this.#name) return
    this.#name = node
    if (node === undefined) this.#deps.log.info('this node handles API requests again')
    else this.#deps.log.warn({ missing, node }, 'forwarding API requests to a fallback node')
  }

  async #catchUp(): Promise<boolean> {
    return this.#deps.catchUp().then(
      () => true,
      () => false,
    )
  }

  async #findReady(): Promise<string | undefined> {
    const own = this.#deps.membership.local.name
    const others = this.#deps.membership
      .members()
      .filter(({ name, state }) => name !== own && state === 'alive')
    const ready = await Promise.all(others.map((member) => this.#deps.isReady(member)))
    const names = others.filter((_, at) => ready[at]).map(({ name }) => name)
    // Keep the current fallback node if possible.
    return names.find((name) => name === this.#name) ?? names[0]
  }
}
