import type { BrowserFrame } from '../ide.ts'

/** The messages for keys, the pointer, and keys with their codes (RFC 6143, 7.5, and QEMU's extension). */
const INPUT = [4, 5, 255]

/** Returns true for keys and mouse. An untouched page asks for the next picture whenever a clock changes. */
export function isDesktopUse({ start }: BrowserFrame): boolean {
  return INPUT.some((type) => type === start[0])
}
