import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import type { ClusterKey } from '../../auth/cluster-key.ts'
import { ENCRYPTED, plainName, type Variables } from '../../jobs/requests/job-variables.ts'

const CIPHER = 'aes-256-gcm'
const NONCE_BYTES = 12
const TAG_BYTES = 16

/** Encrypts secrets and the variables of jobs. Unlike `SealedText` it is synchronous, because each row of a job passes through it. */
export class SecretBox {
  readonly #key: Buffer

  constructor(clusterKey: ClusterKey) {
    this.#key = clusterKey.derive('secrets and variables')
  }

  seal(value: Buffer): string {
    const nonce = randomBytes(NONCE_BYTES)
    const cipher = createCipheriv(CIPHER, this.#key, nonce)
    return Buffer.concat([
      nonce,
      cipher.update(value),
      cipher.final(),
      cipher.getAuthTag(),
    ]).toString('base64')
  }

  /** Returns the value; undefined if it was sealed with another cluster key. */
  open(sealed: string): Buffer | undefined {
    const bytes = Buffer.from(sealed, 'base64')
    try {
      const cipher = createDecipheriv(CIPHER, this.#key, bytes.subarray(0, NONCE_BYTES), {
        authTagLength: TAG_BYTES,
      })
      cipher.setAuthTag(bytes.subarray(-TAG_BYTES))
      return Buffer.concat([cipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()])
    } catch {
      return undefined
    }
  }

  /** Encrypts the variables that are not encrypted yet. */
  sealVariables(variables: Variables): Variables {
    const entries = Object.entries(variables).map(([name, value]) =>
      name.endsWith(ENCRYPTED) ? [name, value] : [name + ENCRYPTED, this.seal(Buffer.from(value))],
    )
    return Object.fromEntries(entries)
  }

  /** Decrypts variables. Those of another cluster key stay as they are. */
  openVariables(variables: Variables): Variables {
    const entries = Object.entries(variables).map(([name, value]) => {
      const opened = name.endsWith(ENCRYPTED) ? this.open(value) : undefined
      return opened === undefined ? [name, value] : [plainName(name), opened.toString()]
    })
    return Object.fromEntries(entries)
  }
}
