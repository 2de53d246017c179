import { createHmac, timingSafeEqual } from 'node:crypto'
import type { IsRevoked } from './api-token.ts'
import { readSessionBearer } from './bearer.ts'
import type { ClusterKey } from './cluster-key.ts'
import { TokenConnections } from './token-connections.ts'

interface TokenJob {
  readonly id: string
  readonly epoch: number
  readonly user: string
  readonly createdAt: Date
}

interface JobTokensDeps {
  readonly clusterKey: ClusterKey
  /** Returns a job that has not ended, from memory. */
  readonly jobOf: (id: string) => TokenJob | undefined
  readonly isRevoked: IsRevoked
}

/**
 * The API tokens that jobs have in their environment. They have the form of a session's token, with another key. Every node
 * accepts one for the job's user until the job ends or a lock revokes it.
 */
export class JobTokens {
  readonly #deps: JobTokensDeps
  readonly #key: Buffer
  readonly #connections = new TokenConnections()

  constructor(deps: JobTokensDeps) {
    this.#deps = deps
    this.#key = deps.clusterKey.derive('job tokens')
  }

  tokenOf(job: TokenJob): string {
    return `atl_session.${job.id}.${job.epoch}.${this.#signature(job).toString('base64url')}`
  }

  /** Returns the job of the token in an Authorization header; undefined if there is no valid one. */
  verify(authorization: string): TokenJob | undefined {
    const claims = readSessionBearer(authorization)
    const job = claims && this.#deps.jobOf(claims.id)
    if (claims === undefined || job === undefined) return undefined
    const isRight = timingSafeEqual(this.#signature(job), claims.signature)
    return isRight && !this.#deps.isRevoked(job.user, job.createdAt) ? job : undefined
  }

  /** Calls `end` once when the job ends. Returns a function that cancels this. */
  follow({ id }: TokenJob, end: () => void): () => void {
    return this.#connections.add(id, Infinity, end)
  }

  /** Ends the connections with the token of a job that has ended. */
  ended(id: string): void {
    this.#connections.end(id)
  }

  #signature({ id, epoch, user }: TokenJob): Buffer {
    return createHmac('sha256', this.#key).update(`${id}.${epoch}.${user}`).digest()
  }
}
