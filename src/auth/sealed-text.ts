import { compactDecrypt, CompactEncrypt } from 'jose'
import type { ClusterKey } from './cluster-key.ts'

/** Encrypts and authenticates text that is stored where others may read or change it. */
export class SealedText {
  readonly #key: Uint8Array

  /** Each `purpose` has its own key. */
  constructor(deps: { readonly clusterKey: ClusterKey; readonly purpose?: string }) {
    this.#key = deps.clusterKey.derive(deps.purpose ?? 'tokens of the identity provider')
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
