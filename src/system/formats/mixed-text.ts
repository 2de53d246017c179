// The output of programs is UTF-8, but old files may add Windows-1252 within a line, and some programs write no text at all.
// A library would choose one encoding for all output, from its first lines.
import { isUtf8 } from 'node:buffer'

const HIGH_BYTES = Uint8Array.from({ length: 128 }, (_, index) => 0x80 + index)
const WINDOWS_1252 = new TextDecoder('windows-1252').decode(HIGH_BYTES)

/** A lone surrogate from this code unit on stands for a byte, as with Python's `surrogateescape`. */
const ESCAPE_BASE = 0xdc00
const ESCAPES = String.fromCharCode(...Array.from(HIGH_BYTES, (byte) => ESCAPE_BASE + byte))
const ESCAPED_BYTE = /[\udc80-\udcff]/gu

/** Returns the text for people: each byte that cannot be UTF-8 is a character of Windows-1252. */
export function toReadableText(bytes: Buffer): string {
  return decode(bytes, WINDOWS_1252)
}

/** Returns a text from which `toExactBytes` restores the bytes. It survives JSON. */
export function toExactText(bytes: Buffer): string {
  return decode(bytes, ESCAPES)
}

export function toExactBytes(text: string): Buffer {
  if (text.isWellFormed()) return Buffer.from(text)
  const bytes = Buffer.allocUnsafe(3 * text.length)
  let size = 0
  let start = 0
  for (const { index } of text.matchAll(ESCAPED_BYTE)) {
    if (index > start) size += bytes.write(text.slice(start, index), size)
    bytes[size++] = text.charCodeAt(index) - ESCAPE_BASE
    start = index + 1
  }
  return bytes.subarray(0, size + bytes.write(text.slice(start), size))
}

/** `substitutes` has a character for each byte from 0x80 on. */
function decode(bytes: Buffer, substitutes: string): string {
  if (isUtf8(bytes)) return bytes.toString()
  const parts: string[] = []
  let start = 0
  for (let place = 0; place < bytes.length;) {
    const length = wantedLength(bytes[place] ?? 0)
    if (length > 0 && matching(bytes, place, length) === length) {
      place += length
      continue
    }
    if (place > start) parts.push(bytes.toString('utf8', start, place))
    parts.push(substitutes.charAt((bytes[place] ?? 0) - 0x80))
    start = ++place
  }
  return parts.join('') + bytes.toString('utf8', start)
}

/** Returns whether the bytes from here to the end are the beginning of one UTF-8 character. */
export function mayContinue(bytes: Buffer, place: number): boolean {
  const present = bytes.length - place
  const length = wantedLength(bytes[place] ?? 0)
  return length > present && matching(bytes, place, present) === present
}

/** Returns how many bytes a UTF-8 character has that begins with this byte, or 0 if none does. */
function wantedLength(first: number): number {
  if (first < 0x80) return 1
  if (first < 0xc2 || first > 0xf4) return 0
  return first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4
}

/** Returns how many of `length` bytes from here can belong to the character that begins here. */
function matching(bytes: Buffer, place: number, length: number): number {
  const first = bytes[place]
  for (let index = 1; index < length; index++) {
    const byte = bytes[place + index] ?? 0
    // Longer forms than necessary, surrogates, and numbers above U+10FFFF are invalid.
    const least = index > 1 ? 0x80 : first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80
    const most = index > 1 ? 0xbf : first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf
    if (byte < least || byte > most) return index
  }
  return length
}
