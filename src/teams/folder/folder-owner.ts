import { chownSync, lstatSync } from 'node:fs'
import { arch, setegid, seteuid, setgroups } from 'node:process'
import koffi from 'koffi'
import type { TeamWork } from '../../launcher/service/team-folders.ts'
import { loadLibrary } from '../../system/linux/libc.ts'
import { bindAttributes, toError } from './attributes.ts'

const libc = loadLibrary('libc.so.6')
const capget = libc.func('capget', 'int', ['void *', 'void *'])
const capset = libc.func('capset', 'int', ['void *', 'void *'])
const lseek = libc.func('lseek', 'long', ['int', 'long', 'int'])
const lockf = libc.func('lockf', 'int', ['int', 'int', 'long'])
const syscall = libc.func('syscall', 'long', ['long', 'long', 'long', 'long'])

/** The number of setresuid(2). As a plain system call it changes one thread, while the C library wakes all of them. */
const SET_UIDS = ({ x64: 117, arm64: 147 } as Partial<Record<string, number>>)[arch]
/** The values of capget(2) and lockf(3). */
const [CAPABILITIES_V3, ONLY_CHOWN, F_LOCK] = [0x20_08_05_22, 1, 1]

export const attributes = bindAttributes(koffi)

/**
 * Lets a process of root act as the keeper of the team folders, and for single calls as the owner of an open file. So no
 * call on a file has root's permissions, and NFS with root squash works. Only a file's owner can change its ACL.
 */
export class FolderOwner {
  readonly uid: number

  constructor({ uid, gid }: TeamWork['keeper']) {
    if (!setgroups || !setegid || !seteuid) throw new Error('This system cannot switch accounts.')
    this.uid = uid
    setgroups([])
    setegid(gid)
    seteuid(uid)
  }

  /** Calls `act` as the account with this uid. It must not resolve a path that users can change. */
  as<T>(uid: number, act: () => T): T {
    switchTo(uid)
    try {
      return act()
    } finally {
      switchTo(this.uid)
    }
  }

  /** Makes the keeper the owner of an open file. Returns false if the file system refuses, as NFS does. */
  take(pinned: string): boolean {
    return this.as(this.uid, () => {
      const [header, sets] = [Uint32Array.of(CAPABILITIES_V3, 0), new Uint32Array(6)]
      capget(header, sets)
      sets[0] = ONLY_CHOWN
      capset(header, sets)
      try {
        chownSync(pinned, this.uid, -1)
        return true
      } catch {
        return false
      }
    })
  }
}

/** Also drops the capabilities that are in effect. */
function switchTo(uid: number): void {
  for (const next of [0, uid]) {
    if (SET_UIDS === undefined) seteuid?.(next)
    else check(Number(syscall(SET_UIDS, -1, next, -1)))
  }
}

/** Unlike `existsSync`, this does not look with the real uid, which is root's. */
export function exists(path: string | Buffer): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined
}

/** Waits for the lock of one byte of an open file, and keeps it until the process ends. */
export function lockByte(descriptor: number, offset: number): void {
  lseek(descriptor, offset, 0)
  check(lockf(descriptor, F_LOCK, 1))
}

function check(result: number): void {
  if (result !== 0) throw toError(koffi.errno())
}
