import { randomUUID } from 'node:crypto'
import * as fs from 'node:fs'

interface Replacement {
  /** By default, only the owner can read the file. The umask has no effect. */
  readonly mode?: number | undefined
  /** -1 keeps the user or group of this process. */
  readonly owner?: { readonly uid: number; readonly gid: number } | undefined
  /** Whether to wait for the disk, so that a power failure leaves no empty file. */
  readonly flush?: boolean
  /** Whether other processes may replace the file at the same time. Each then has its own draft. */
  readonly isShared?: boolean
}

/** Replaces a small file atomically. Throws the errors of node:fs, and then leaves no draft behind. */
export function replaceFile(
  file: string,
  content: string | Buffer,
  { mode = 0o600, owner, flush = false, isShared = false }: Replacement = {},
): void {
  const draft = isShared ? `${file}.${randomUUID()}` : draftOf(file)
  fs.rmSync(draft, { force: true })
  try {
    const descriptor = fs.openSync(draft, 'wx', 0o600)
    try {
      fs.writeFileSync(descriptor, content)
      if (owner !== undefined) fs.fchownSync(descriptor, owner.uid, owner.gid)
      fs.fchmodSync(descriptor, mode & 0o777)
      if (flush) fs.fsyncSync(descriptor)
    } finally {
      fs.closeSync(descriptor)
    }
    fs.renameSync(draft, file)
  } catch (error) {
    fs.rmSync(draft, { force: true })
    throw error
  }
}

/** Removes what a process has left that was killed while it replaced this file. */
export function discardDraft(file: string): void {
  fs.rmSync(draftOf(file), { force: true })
}

function draftOf(file: string): string {
  return `${file}.new`
}
