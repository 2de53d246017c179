import { createHmac } from 'node:crypto'
import { isBearerOf } from '../auth/bearer.ts'
import type { ClusterKey } from '../auth/cluster-key.ts'

const KEY = /^bearer +atl_run\.(session|job)\.(\w{1,64})\.[\w-]{43}$/i

/** One run of a session or job. */
export interface Run {
  readonly kind: 'session' | 'job'
  readonly id: string
  readonly epoch: number
  readonly user: string
  readonly cluster: string | null
  /** A lock after this time ends the credentials of the run for good. */
  readonly since: Date
}

/** The keys with which sessions and jobs fetch their credentials, and nothing else. They are derived, and never stored. */
export class RunKeys {
  readonly #secret: Buffer
  readonly #find: (kind: string, id: string) => Run | undefined

  /** `find` returns a run that has not ended, from memory. */
  constructor(deps: {
    clusterKey: ClusterKey
    find: (kind: string, id: string) => Run | undefined
  }) {
    this.#secret = deps.clusterKey.derive('keys of runs')
    this.#find = deps.find
  }

  keyOf({ kind, id, epoch, user }: Run): string {
    const signature = createHmac('sha256', this.#secret).update(`${kind}.${id}.${epoch}.${user}`)
    return `atl_run.${kind}.${id}.${signature.digest('base64url')}`
  }

  /** Returns the run whose key is in an Authorization header. */
  verify(authorization: string): Run | undefined {
    const [, kind = '', id = ''] = KEY.exec(authorization) ?? []
    const run = this.#find(kind, id)
    return run && isBearerOf(authorization, this.keyOf(run)) ? run : undefined
  }
}
