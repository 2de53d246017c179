import { randomBytes } from 'node:crypto'
import {
  chmodSync,
  chownSync,
  linkSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { nanoid } from 'nanoid'
import { systemCode } from '../../errors.ts'
import { closeToOthers } from './secret-access.ts'

const KEY_BYTES = 32

/** The group that may read a new key, in addition to its owner. Without `gid`, only the owner may. */
interface KeyReaders {
  readonly gid?: number | undefined
}

/**
 * Creates a file with a new key atomically. If several processes do so at once, one key wins and all use it. Throws the
 * errors of node:fs.
 */
export function makeKeyFile(file: string, { gid }: KeyReaders = {}): void {
  const fresh = `${file}.${nanoid()}`
  try {
    writeFileSync(fresh, `${randomBytes(KEY_BYTES).toString('base64')}\n`, {
      flag: 'wx',
      mode: gid === undefined ? 0o600 : 0o640,
      flush: true,
    })
    if (gid !== undefined) chownSync(fresh, statSync(fresh).uid, gid)
    linkSync(fresh, file)
  } catch (error) {
    if (systemCode(error) !== 'EEXIST') throw error
  } finally {
    rmSync(fresh, { force: true })
  }
}

/** Gives read access to an existing key to one group only. Throws the errors of node:fs. */
export function shareKeyFile(file: string, gid: number): void {
  const { mode, uid, gid: present } = statSync(file)
  if (present === gid && (mode & 0o777) === 0o640) return
  chownSync(file, uid, gid)
  chmodSync(file, 0o640)
}

/**
 * Throws an error with a clear message if others can read a key file. Root may allow one group: that of a node that
 * starts as `nodeUser`.
 */
export function refuseOpenKeyFile(file: string, nodeUser: string): void {
  const { mode, uid } = statSync(file)
  if ((mode & (uid === 0 ? 0o037 : 0o077)) === 0) return
  const mend = closeToOthers(file, nodeUser)
  throw new Error(`Other users can read ${file}. To fix this, run: ${mend}`)
}

/** Reads the key in a file. Throws an Error that names the file if it does not contain 32 bytes in base64. */
export function readKeyFile(file: string): Buffer {
  const key = Buffer.from(readFileSync(file, 'utf8').trim(), 'base64')
  if (key.length === KEY_BYTES) return key
  throw new Error(`${file} does not contain a key of ${KEY_BYTES} bytes in base64.`)
}
