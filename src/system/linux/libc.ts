import { constants as fileConstants, readdirSync, readlinkSync } from 'node:fs'
import { constants } from 'node:os'
import koffi, { type LibraryHandle } from 'koffi'
import { tryOr } from '../fallbacks.ts'

/** Loads a system library by its file name, such as `libc.so.6`. Throws an Error with this name if it is missing. */
export function loadLibrary(file: string): LibraryHandle {
  try {
    return koffi.load(file)
  } catch (error) {
    throw new Error(`Cannot load the library ${file} on this system.`, { cause: error })
  }
}

/**
 * Gives FFI calls the stack of a main thread and room for the longest command lines. Also reserves memory, because the
 * limits of a PAM session may not allow more later. Call it before loading any library, and only in programs with this
 * single purpose.
 */
export function makeRoom(): void {
  koffi.config({ sync_stack_size: 8 << 20, sync_heap_size: 16 << 20 })
  const libc = loadLibrary('libc.so.6')
  const mallopt = libc.func('mallopt', 'int', ['int', 'int'])
  const malloc = libc.func('malloc', 'void *', ['size_t'])
  const free = libc.func('free', 'void', ['void *'])
  mallopt(MALLOC.mapsAtMost, 0)
  mallopt(MALLOC.trimAbove, -1)
  free(malloc(32 << 20))
}

/** The parameters of mallopt(3). */
const MALLOC = { trimAbove: -1, mapsAtMost: -4 } as const

/** Returns a second descriptor of the same open file or socket; see dup(2). Throws an Error if there is none. */
export function duplicateDescriptor(descriptor: number): number {
  const duplicate: number = loadLibrary('libc.so.6').func('dup', 'int', ['int'])(descriptor)
  if (duplicate < 0) throw new Error(`The descriptor ${descriptor} is not open.`)
  return duplicate
}

/** Sets after how many seconds the system ends this process, or the program that replaces it. 0 means never. */
type SetAlarm = (seconds: number) => void

/** Returns a function that calls alarm(2), which also ends a process whose only thread is blocked in a call. */
export function alarmSetter(): SetAlarm {
  return loadLibrary('libc.so.6').func('alarm', 'uint', ['uint'])
}

/** The program that replaces this process. */
interface Replacement {
  /** The path of the program. There is no search in PATH. */
  readonly path: string
  /** The arguments, starting with the program's name, as in execve(2). */
  readonly args: readonly string[]
  /** The variables in the form `NAME=value`. */
  readonly environment: readonly string[]
  /** Decides which descriptors stay open. All others are closed. */
  readonly keep: (descriptor: number, link: string) => boolean
}

/**
 * Replaces this process with another program, which keeps the pid, limits and credentials. Node's threads end, and
 * signals get their default actions back. Returns only after a failure, with the error number.
 */
export function execute({ path, args, environment, keep }: Replacement): number {
  const libc = loadLibrary('libc.so.6')
  const signal = libc.func('signal', 'void *', ['int', 'void *'])
  const fcntl = libc.func('fcntl', 'int', ['int', 'int', '...'])
  const execve = libc.func('execve', 'int', ['str', 'str *', 'str *'])
  const list = '/proc/self/fd'
  for (const name of readdirSync(list)) {
    const link = linkOf(`${list}/${name}`)
    if (link === undefined) continue
    fcntl(Number(name), F_SETFD, 'int', keep(Number(name), link) ? 0 : FD_CLOEXEC)
  }
  // Node makes its pipes non-blocking. Programs would fail whenever they write faster than the other end reads.
  for (const descriptor of [0, 1, 2]) {
    const flags: number = fcntl(descriptor, F_GETFL, 'int', 0)
    fcntl(descriptor, F_SETFL, 'int', flags & ~fileConstants.O_NONBLOCK)
  }
  // execve keeps ignored signals ignored, and Node ignores these two.
  for (const name of ['SIGPIPE', 'SIGXFSZ'] as const) signal(constants.signals[name], SIG_DFL)
  execve(path, [...args, null], [...environment, null])
  return koffi.errno()
}

const [F_SETFD, F_GETFL, F_SETFL] = [2, 3, 4]
const FD_CLOEXEC = 1
const SIG_DFL = null

function linkOf(path: string): string | undefined {
  // The descriptor of the directory listing itself is already closed.
  return tryOr(() => readlinkSync(path), undefined)
}

/** An account in the name service. */
export interface PasswdEntry {
  /** The name as the name service writes it, which may differ from the requested name. */
  readonly name: string
  readonly uid: number
  readonly gid: number
}

/** Finds an account with getpwnam(3), or returns undefined. Only for programs with a single task, because it blocks. */
export function passwdEntry(name: string): PasswdEntry | undefined {
  const getpwnam = loadLibrary('libc.so.6').func('getpwnam', 'void *', ['str'])
  const found: bigint | null = getpwnam(name)
  if (found === null) return undefined
  // The structure has more fields after these.
  const entry = koffi.struct({
    name: 'const char *',
    password: 'const char *',
    uid: 'uint32',
    gid: 'uint32',
  })
  const { uid, gid, ...rest } = koffi.decode(found, entry)
  return { name: rest.name, uid, gid }
}

/** Gives this process, which must be root, the groups of an account. Returns false if the system refuses. */
export function takeGroups({ name, gid }: PasswdEntry): boolean {
  const initgroups = loadLibrary('libc.so.6').func('initgroups', 'int', ['str', 'uint32'])
  return initgroups(name, gid) === 0
}

const PR_SET_NO_NEW_PRIVS = 38

/**
 * Permanently prevents this thread and its child processes from gaining privileges through setuid programs such as su;
 * see prctl(2). Throws an Error if the kernel refuses.
 */
export function takeNoNewPrivileges(): void {
  const prctl = loadLibrary('libc.so.6').func('prctl', 'int', [
    'int',
    'ulong',
    'ulong',
    'ulong',
    'ulong',
  ])
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) !== 0) {
    throw new Error('The kernel refused to set no_new_privs for this process.')
  }
}
