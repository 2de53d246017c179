import { AtelierError, type ErrorCode, systemCode } from '../errors.ts'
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

const PROBLEMS: Readonly<
  Record<string, readonly [code: (typeof FILE_ERRORS)[number], text: (shown: string) => string]>
> = {
  ENOENT: [
    'FILE_NOT_FOUND',
    (shown) => `${shown} does not exist, or you do not have access to it.`,
  ],
  ENOTDIR: ['FOLDER_NOT_FOUND', (shown) => `A part of the path ${shown} is not a folder.`],
  ELOOP: ['FILE_NOT_FOUND', (shown) => `The links in the path ${shown} lead in a circle.`],
  EACCES: ['FILE_CLOSED', (shown) => `You are not allowed to do this with ${shown}.`],
  EPERM: ['FILE_CLOSED', (shown) => `You are not allowed to do this with ${shown}.`],
  EROFS: ['FILE_CLOSED', (shown) => `${shown} is on a file system that is read-only.`],
  EBUSY: ['FILE_CLOSED', (shown) => `The system is using ${shown}, so it cannot be changed.`],
  EEXIST: ['FILE_EXISTS', (shown) => `${shown} already exists.`],
  ENOTEMPTY: ['FILE_EXISTS', (shown) => `${shown} already exists.`],
  EISDIR: ['FILE_EXISTS', (shown) => `${shown} is a folder.`],
  ENAMETOOLONG: ['BAD_REQUEST', () => 'The name or path is too long.'],
  EINVAL: ['BAD_REQUEST', (shown) => `The file system does not allow this with ${shown}.`],
  ENOSPC: [
    'DISK_FULL',
    (shown) => `The disk of ${shown} is full. Free some space, then try again.`,
  ],
  EFBIG: ['DISK_FULL', (shown) => `The file system does not allow a file as large as ${shown}.`],
}

/** Converts an error of the file system to one that says what is wrong with the path. */
export function problemWith(path: Bytes, error: unknown): AtelierError {
  if (error instanceof AtelierError) return error
  const shown = shownText(path)
  if (error instanceof Error && 'errno' in error && error.errno === QUOTA) {
    const message = `Your quota on the disk of ${shown} is used up. Remove some files, then try again.`
    return new AtelierError('DISK_FULL', message)
  }
  const code = systemCode(error) ?? 'an unknown error'
  const [known, text] = PROBLEMS[code] ?? []
  if (known !== undefined && text !== undefined) return new AtelierError(known, text(shown))
  return new AtelierError('FILE_CLOSED', `The file system reports ${code} for ${shown}.`)
}

/** Runs an action on a path, and converts errors of the file system. */
export async function about<T>(path: Bytes, action: () => Promise<T>): Promise<T> {
  try {
    return await action()
  } catch (error) {
    throw problemWith(path, error)
  }
}
