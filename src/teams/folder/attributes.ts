import { getSystemErrorName } from 'node:util'
import type Koffi from 'koffi'

/** The calls for extended attributes, which Node lacks. They throw errors with a code, as node:fs does. */
export interface Attributes {
  /** Returns false if an open file certainly has none. */
  hasAny(descriptor: number): boolean
  /** Returns an empty value if the file or its file system has no such attribute. */
  read(path: string, name: string): Buffer
  write(path: string, all: Iterable<readonly [name: string, value: Buffer]>): void
}

/** Binds the calls. The caller loads koffi, because the file server must also start where koffi is missing. */
export function bindAttributes(koffi: typeof Koffi): Attributes {
  const libc = koffi.load('libc.so.6')
  const getxattr = libc.func('getxattr', 'long', ['str', 'str', 'void *', 'size_t'])
  const setxattr = libc.func('setxattr', 'int', ['str', 'str', 'void *', 'size_t', 'int'])
  const flistxattr = libc.func('flistxattr', 'long', ['int', 'void *', 'size_t'])
  const buffer = Buffer.alloc(65_536)
  return {
    hasAny: (descriptor) => Number(flistxattr(descriptor, null, 0)) !== 0,
    read(path, name) {
      const length = Number(getxattr(path, name, buffer, buffer.length))
      return Buffer.from(buffer.subarray(0, Math.max(length, 0)))
    },
    write(path, all) {
      for (const [name, value] of all) {
        if (setxattr(path, name, value, value.length, 0) !== 0) throw toError(koffi.errno())
      }
    },
  }
}

/** Returns an error number of the C library as an error with a code. */
export function toError(errno: number): Error {
  const code = getSystemErrorName(-errno)
  return Object.assign(new Error(code), { code })
}
