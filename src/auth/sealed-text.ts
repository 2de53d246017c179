import { compactDecrypt, CompactEncrypt } from 'jose'
import type { ClusterKey } from './cluster-key.ts'

/** Encrypts the tokens of an identity provider, so that a copy of the database does not contain them. */
export class SealedText {
  readonly #key: Uint8Array

  constructor({ clusterKey }: { readonly clusterKey: ClusterKey }) {
    this.#key = clusterKey.derive('tokens of the identity provider')
  }

  async seal(text: string): Promise<string> {
    return new CompactEncrypt(Buffer.from(text))
      .setProtectedHeader({ alg: 'dir', enc: 'A256GCM' })
      .encrypt(this.#key)
  }

  /** Returns the text; undefined if it was sealed with another cluster key. */
  async open(sealed: string): Promise<string | undefined> {
    const opened = await compactDecrypt(sealed, this.#key).catch(() => undefined)
    return opened && Buffer.from(opened.plaintext).toString()
  }
}
