import { readlinkSync } from 'node:fs'
import { userInfo } from 'node:os'
import { systemCode } from '../../errors.ts'
import { tryOr } from '../fallbacks.ts'
import { makeFolderSync } from './make-folder.ts'

const REASONS: Readonly<Record<string, string>> = {
  EEXIST: 'is a file',
  ENOTDIR: 'is below a file',
  EROFS: 'is on a read-only file system',
  ENOSPC: 'is on a full disk',
}

/**
 * Creates the data directory if it is missing. Throws an Error that names the key, the reason and the fix, with the `code`
 * of the system.
 */
export function makeDataDirectory(directory: string): void {
  try {
    makeFolderSync(directory, 0o755)
  } catch (error) {
    const code = systemCode(error) ?? ''
    const at = error instanceof Error && 'path' in error ? String(error.path) : directory
    const message = `data.directory: cannot create ${directory}, because ${reason(code, at)}`
    throw Object.assign(new Error(message, { cause: error }), { code })
  }
}

function reason(code: string, at: string): string {
  const target = code === 'EEXIST' ? tryOr(() => readlinkSync(at), undefined) : undefined
  if (target !== undefined) {
    return `${at} is a link to ${target}, which does not exist. If that is on another disk, mount it first.`
  }
  const known = REASONS[code]
  if (known !== undefined) return `${at} ${known}. Choose another path.`
  const { uid, username } = userInfo()
  const isOurs = uid !== 0 && (code === 'EACCES' || code === 'EPERM')
  if (!isOurs) return `the system allows no new folder ${at} (${code}). Choose another path.`
  return `${username} may not create ${at}. Choose another path, or run as root: install -d -o ${username} ${at}`
}
