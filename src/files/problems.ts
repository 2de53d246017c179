import { getSystemErrorMap } from 'node:util'
import { AtelierError, type ErrorCode, errorMessage, systemCode } from '../errors.ts'
import { type Bytes, shownText } from './path-text.ts'

/** The errors that a file server reports. */
export const FILE_ERRORS = [
  'BAD_REQUEST',
  'FILE_NOT_FOUND',
  'FILE_CLOSED',
  'FILE_EXISTS',
  'FOLDER_NOT_FOUND',
  'FOLDER_CLOSED',
  'UPLOAD_OFFSET',
  'BIN_MISSING',
  'DISK_FULL',
] as const satisfies readonly ErrorCode[]

/** The error number of a used-up quota (EDQUOT), for which Node has no code. */
const QUOTA = -122

/** The error number of a file that the NFS server does not know (ESTALE), for which Node has no code either. */
const STALE = -116

/** What was tried with a path. It completes the sentence "You are not allowed to … this file". */
export type Verb =
  | 'access'
  | 'change'
  | 'copy'
  | 'create'
  | 'create a bin for'
  | 'move'
  | 'open'
  | 'read'
  | 'remove'
  | 'replace'
  | 'restore'
  | 'write'
  | 'write to'

const PROBLEMS: Readonly<
  Record<
    string,
    readonly [code: (typeof FILE_ERRORS)[number], text: (shown: string, verb: Verb) => string]
  >
> = {
  ENOENT: [
    'FILE_NOT_FOUND',
    (shown) => `${shown} does not exist, or you do not have access to it.`,
  ],
  ENOTDIR: ['FOLDER_NOT_FOUND', (shown) => `A part of the path ${shown} is not a folder.`],
  ELOOP: ['FILE_NOT_FOUND', (shown) => `The links in the path ${shown} lead in a circle.`],
  EACCES: ['FILE_CLOSED', (shown, verb) => `You are not allowed to ${verb} ${shown}.`],
  EPERM: ['FILE_CLOSED', (shown, verb) => `You are not allowed to ${verb} ${shown}.`],
  EROFS: ['FILE_CLOSED', (shown) => `${shown} is on a file system that is read-only.`],
  EBUSY: ['FILE_CLOSED', (shown) => `The system is using ${shown}, so it cannot be changed.`],
  EEXIST: ['FILE_EXISTS', (shown) => `${shown} already exists.`],
  ENOTEMPTY: [
    'FILE_EXISTS',
    (shown, verb) =>
      `Cannot ${verb} ${shown}: a folder is not empty. A program may be writing to it.`,
  ],
  EISDIR: ['FILE_EXISTS', (shown) => `${shown} is a folder.`],
  ENAMETOOLONG: ['BAD_REQUEST', () => 'The name or path is too long.'],
  EINVAL: [
    'BAD_REQUEST',
    (shown, verb) =>
      `Cannot ${verb} ${shown}: the file system does not support this name or operation.`,
  ],
  ENOSPC: [
    'DISK_FULL',
    (shown) => `The disk of ${shown} is full. Free some space, then try again.`,
  ],
  EFBIG: ['DISK_FULL', (shown) => `The file system does not allow a file as large as ${shown}.`],
}

/** Converts an error of the file system to one that says what is wrong with the path. */
export function problemWith(path: Bytes, verb: Verb, error: unknown): AtelierError {
  if (error instanceof AtelierError) return error
  const shown = shownText(path)
  if (errnoOf(error) === QUOTA) {
    const message = `Your quota on the disk of ${shown} is used up. Remove some files, then try again.`
    return new AtelierError('DISK_FULL', message)
  }
  const [code, text] = PROBLEMS[systemCode(error) ?? ''] ?? []
  if (code !== undefined && text !== undefined) return new AtelierError(code, text(shown, verb))
  return new AtelierError('FILE_CLOSED', `Cannot ${verb} ${shown}: ${describeCause(error)}.`)
}

/** Runs an action on a path, and converts errors of the file system. */
export async function about<T>(path: Bytes, verb: Verb, action: () => Promise<T>): Promise<T> {
  try {
    return await action()
  } catch (error) {
    throw problemWith(path, verb, error)
  }
}

/** Returns the system's words for an error, with the code that an administrator can look up. */
function describeCause(error: unknown): string {
  if (errnoOf(error) === STALE) return 'stale file handle (ESTALE)'
  const code = systemCode(error)
  const [, words] = [...getSystemErrorMap().values()].find(([name]) => name === code) ?? []
  return words === undefined ? errorMessage(error) : `${words} (${code})`
}

function errnoOf(error: unknown): unknown {
  return error instanceof Error && 'errno' in error ? error.errno : undefined
}
