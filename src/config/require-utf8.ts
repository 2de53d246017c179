import { isUtf8 } from 'node:buffer'

/** Why a file is not readable text: `says` follows the file's name, and `line` counts from 1. */
interface NotText {
  readonly line: number
  readonly says: string
}

/** Decodes a text file in UTF-8, with or without a byte-order mark. Other encodings are refused, not guessed. */
export function requireUtf8(bytes: Buffer): string | NotText {
  if (isUtf16(bytes)) return { line: 1, says: 'is saved as UTF-16; save it as UTF-8' }
  if (isUtf8(bytes)) return new TextDecoder().decode(bytes)
  // No character of several bytes in UTF-8 contains the byte of a line break, so latin1 keeps the lines.
  const lines = bytes.toString('latin1').split('\n')
  const line = lines.findIndex((each) => !isUtf8(Buffer.from(each, 'latin1'))) + 1
  return { line, says: 'is not saved as UTF-8; save it as UTF-8' }
}

function isUtf16(bytes: Buffer): boolean {
  const [first, second] = bytes
  const hasMark = (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff)
  // Without a mark, every other byte of ASCII text is 0.
  return hasMark || (bytes.length > 1 && (first === 0) !== (second === 0))
}
