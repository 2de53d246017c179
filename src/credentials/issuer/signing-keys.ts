import {
  calculateJwkThumbprint,
  exportJWK,
  generateKeyPair,
  type JWK,
  type JWTPayload,
  SignJWT,
} from 'jose'
import type { SealedText } from '../../auth/sealed-text.ts'
import { AtelierError } from '../../errors.ts'
import type { Task } from '../../system/task.ts'

/** The only algorithm that all clouds accept. */
export const ALGORITHM = 'RS256'

/** A private key as the database has it. */
export interface StoredKey {
  readonly id: string
  readonly sealed: string
  readonly signsFrom: Date
}

/** Stores the signing keys of the current cluster key. Every method throws DATABASE_UNAVAILABLE. */
export interface KeyStore {
  /** Returns the keys whose tokens can still be valid, in the order in which they sign. */
  list(): Promise<readonly StoredKey[]>
  /** Adds a key that signs after this time. With `isOnly`, it deletes the others. */
  add(key: Omit<StoredKey, 'signsFrom'>, afterSeconds: number, isOnly: boolean): Promise<Date>
}

interface SigningKeysDeps {
  readonly store: KeyStore
  readonly seal: SealedText
  /** Returns whether any credential needs signed tokens. Until then, no key exists. */
  readonly isUsed: () => boolean
}

/** Signs tokens with random keys, which each node keeps in memory, so that renewals need no database. */
export class SigningKeys implements Task {
  readonly name = 'read-signing-keys'
  readonly period = 10_000
  readonly #deps: SigningKeysDeps
  #keys: readonly (StoredKey & { readonly jwk: JWK })[] = []

  constructor(deps: SigningKeysDeps) {
    this.#deps = deps
  }

  /** Reads the keys, and creates the first one. If two nodes do so at once, both keys are published. */
  async run(): Promise<void> {
    const { store, seal, isUsed } = this.#deps
    if (!isUsed()) return
    let stored = await store.list()
    if (stored.length === 0) stored = await this.#add(0, false).then(() => store.list())
    const keys = []
    for (const key of stored) {
      const text = await seal.open(key.sealed)
      // jose imports the same object only once.
      const known = this.#keys.find(({ id }) => id === key.id)?.jwk
      if (text !== undefined) keys.push({ ...key, jwk: known ?? (JSON.parse(text) as JWK) })
    }
    this.#keys = keys
  }

  /** Publishes a new key, and returns from when it signs. With 0 seconds, all earlier tokens become invalid. */
  async rotate(afterSeconds: number): Promise<Date> {
    await this.run()
    const signsFrom = await this.#add(afterSeconds, afterSeconds === 0)
    await this.run()
    return signsFrom
  }

  /** Returns the public keys. Throws DATABASE_UNAVAILABLE until this node has read them. */
  async published(): Promise<readonly JWK[]> {
    if (this.#keys.length === 0) await this.run()
    return this.#keys.map(({ id, jwk: { n = '', e = '' } }) => {
      return { kty: 'RSA', use: 'sig', alg: ALGORITHM, kid: id, n, e }
    })
  }

  /** Throws like `published`. */
  async sign(claims: JWTPayload): Promise<string> {
    if (this.#keys.length === 0) await this.run()
    const key = this.#keys.findLast(({ signsFrom }) => signsFrom <= new Date()) ?? this.#keys[0]
    if (key === undefined) throw new AtelierError('DATABASE_UNAVAILABLE')
    const header = { alg: ALGORITHM, typ: 'JWT', kid: key.id }
    return new SignJWT(claims).setProtectedHeader(header).sign(key.jwk)
  }

  async #add(afterSeconds: number, isOnly: boolean): Promise<Date> {
    const { store, seal } = this.#deps
    const jwk = await exportJWK(
      (await generateKeyPair(ALGORITHM, { extractable: true })).privateKey,
    )
    const key = {
      id: await calculateJwkThumbprint(jwk),
      sealed: await seal.seal(JSON.stringify(jwk)),
    }
    return store.add(key, afterSeconds, isOnly)
  }
}
