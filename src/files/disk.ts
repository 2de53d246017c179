// The calls for single entries of a folder. A call through Node's thread pool costs ten times as much as the system call, so
// these block. Callers first examine the folder through node:fs/promises, so that a dead mount holds up only their request.
import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  fchmodSync,
  fstatSync,
  futimesSync,
  linkSync,
  lstatSync,
  lutimesSync,
  type Mode,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  statSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { copyFile } from 'node:fs/promises'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { pinnedPath } from '../system/files/pinned.ts'

/** A file up to this size is read or written in one call. */
export const SMALL_BYTES = 128 * 1024
/** After this time in ms, other requests get their turn. */
const TURN_MS = 3

type Path = Buffer | string
/** A call with a descriptor takes a third of the time of one with its path below /proc. */
export type Entry = Path | number

let turnEndsAt = 0

function inTurns<A extends unknown[], R>(call: (...args: A) => R): (...args: A) => Promise<R> {
  return async (...args) => {
    if (performance.now() > turnEndsAt) {
      await nextTurn()
      turnEndsAt = performance.now() + TURN_MS
    }
    return call(...args)
  }
}

export const disk = {
  access: inTurns(accessSync),
  chmod: inTurns((entry: Entry, mode: Mode) =>
    typeof entry === 'number' ? fchmodSync(entry, mode) : chmodSync(entry, mode),
  ),
  chown: inTurns(chownSync),
  link: inTurns(linkSync),
  lutimes: inTurns((entry: Entry, accessed: string, modified: string) =>
    typeof entry === 'number'
      ? futimesSync(entry, accessed, modified)
      : lutimesSync(entry, accessed, modified),
  ),
  rename: inTurns(renameSync),
  rmdir: inTurns(rmdirSync),
  symlink: inTurns(symlinkSync),
  unlink: inTurns(unlinkSync),
  stat: inTurns((entry: Entry) => (typeof entry === 'number' ? fstatSync(entry) : statSync(entry))),
  lstat: inTurns((path: Path) => lstatSync(path)),
  /** Like `lstat`, but returns undefined for a missing entry, because an error costs more than the call. */
  find: inTurns((path: Path) => lstatSync(path, { throwIfNoEntry: false })),
  mkdir: inTurns((path: Path, mode?: Mode) => void mkdirSync(path, mode)),
  /** Returns a descriptor for reading, which the caller must close. */
  openToRead: inTurns((path: Path) => openSync(path, 'r')),
  readdir: inTurns((path: Path) => readdirSync(path, 'latin1')),
  readlink: inTurns((path: Path) => readlinkSync(path, 'buffer')),
  readFile: inTurns((file: Entry) => readFileSync(file)),
  /** Creates a file that must not exist. */
  create: inTurns((path: Path, content: Buffer | string, mode: Mode) =>
    writeFileSync(path, content, { flag: 'wx', mode }),
  ),
  /** Fills an empty file. Node's own copy truncates it, after which ext4 writes it out at once. */
  copyFile: inTurns((from: number, to: number, size: number) =>
    size > SMALL_BYTES
      ? copyFile(pinnedPath(from), pinnedPath(to), constants.COPYFILE_FICLONE)
      : writeFileSync(to, readFileSync(from)),
  ),
}
