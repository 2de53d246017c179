import { isUtf8 } from 'node:buffer'
import { realpath } from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'

/**
 * A path or name with one character for each of its bytes (latin1). Names on Linux can have any bytes except slash and
 * NUL, so not every name is text.
 */
export type Bytes = string

const ENCODED = 'base64:'

/** Matches a path in the API: absolute, or `base64:` and the bytes of a path that is not UTF-8. */
export const PATH_PATTERN = /^(\/[^\0]*|base64:[A-Za-z0-9_-]+)$/

/** Parses a path from the API and normalizes it. Throws BAD_REQUEST if it is not absolute. */
export function readPath(text: string): Bytes {
  const bytes = text.startsWith(ENCODED)
    ? Buffer.from(text.slice(ENCODED.length), 'base64url')
    : Buffer.from(text)
  const path = posix.normalize(bytes.toString('latin1')).replace(/(?<=.)\/$/, '')
  if (path.startsWith('/') && !path.includes('\0')) return path
  throw new AtelierError('BAD_REQUEST', 'A path must be absolute.')
}

/** Writes a path for the API. */
export function writePath(path: Bytes): string {
  const bytes = onDisk(path)
  return isUtf8(bytes) ? bytes.toString() : ENCODED + bytes.toString('base64url')
}

/** Returns the path for calls to the file system. */
export function onDisk(path: Bytes): Buffer {
  return Buffer.from(path, 'latin1')
}

/** Returns a path or name as text for people, in which each invalid byte is replaced. */
export function shownText(path: Bytes): string {
  return onDisk(path).toString()
}

/** Returns true if a folder is `inner` or above it. */
export function contains(folder: Bytes, inner: Bytes): boolean {
  return folder === '/' || `${inner}/`.startsWith(`${folder}/`)
}

/** Returns a path without links. */
export async function realPath(path: Bytes): Promise<Bytes> {
  return (await realpath(onDisk(path), { encoding: 'buffer' })).toString('latin1')
}

const NAME_BYTES = 255

/**
 * Parses the name of a new file or folder. With `isDeep`, it may name folders too, separated by slashes. Throws
 * BAD_REQUEST if Linux does not allow the name.
 */
export function readName(text: string, { isDeep = false } = {}): Bytes {
  const name = Buffer.from(text).toString('latin1')
  const parts = isDeep ? name.split('/') : [name]
  for (const part of parts) {
    if (part === '' || part === '.' || part === '..' || /[/\0]/.test(part)) {
      const advice = part.includes('/') ? 'Use one without /.' : 'It cannot be empty, “.” or “..”.'
      throw new AtelierError('BAD_REQUEST', `“${text}” is not a valid name. ${advice}`)
    }
    if (part.length > NAME_BYTES) {
      throw new AtelierError('BAD_REQUEST', 'The name is too long. Use at most 255 bytes.')
    }
  }
  return name
}
