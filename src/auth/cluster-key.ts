import { hkdfSync } from 'node:crypto'
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { makeKeyFile, readKeyFile, refuseOpenKeyFile } from '../system/files/key-file.ts'
import { makeFolderSync } from '../system/files/make-folder.ts'

const KEY_BYTES = 32

/** The secret that all nodes of a cluster share. All other keys are derived from it. */
export class ClusterKey {
  readonly #key: Buffer

  constructor(key: Buffer) {
    this.#key = key
  }

  /**
   * Derives a 32-byte key for one purpose (HKDF with SHA-256, RFC 5869). It reveals neither the cluster key nor other
   * keys.
   */
  derive(purpose: string): Buffer {
    return Buffer.from(hkdfSync('sha256', this.#key, '', `atelier ${purpose}`, KEY_BYTES))
  }

  /** A short public identifier of the key. It differs between clusters. */
  get fingerprint(): string {
    return this.derive('fingerprint').toString('hex').slice(0, 8)
  }
}

/**
 * Reads the cluster key, or creates it at the first start (mode 0600). Throws if others can read the file, or if it
 * does not contain 32 bytes in base64. Root may allow one group: that of a node that starts as `nodeUser`.
 */
export function readClusterKey(file: string, nodeUser: string): ClusterKey {
  makeFolderSync(dirname(file))
  if (!existsSync(file)) makeKeyFile(file)
  refuseOpenKeyFile(file, nodeUser)
  return new ClusterKey(readKeyFile(file))
}
