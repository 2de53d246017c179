import {
  getegid,
  geteuid,
  getgid,
  getgroups,
  getuid,
  initgroups,
  setgid,
  setuid,
} from 'node:process'
import type { PasswdEntry } from './libc.ts'

declare global {
  namespace NodeJS {
    interface Process {
      /** Documented, but missing in the types. */
      initgroups?(user: string, extraGroup: number): void
    }
  }
}

/**
 * Switches this process permanently from root to an account, with its groups and without capabilities. Throws an Error
 * if any privilege of root remains.
 */
export function becomeAccount({ name, uid, gid }: PasswdEntry): void {
  if (!initgroups || !setgid || !setuid) throw new Error('This system cannot switch accounts.')
  // The order matters: each step needs privileges that the last one gives up.
  initgroups(name, gid)
  setgid(gid)
  setuid(uid)
  const own = [getuid?.(), geteuid?.(), getgid?.(), getegid?.()]
  const isChanged = own.join() === [uid, uid, gid, gid].join() && !getgroups?.().includes(0)
  if (!isChanged || canReturn())
    throw new Error(`This process could not switch permanently to ${name}.`)
}

function canReturn(): boolean {
  try {
    setuid?.(0)
    return true
  } catch {
    return false
  }
}
