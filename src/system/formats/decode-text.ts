import { analyse } from 'chardet'
import { type Encoding, ENCODINGS, isEncoding } from './encodings.ts'

/** The bytes at the start of a file. */
export interface FileStart {
  readonly bytes: Uint8Array
  readonly isWhole: boolean
}

export interface DecodedText {
  readonly text: string
  readonly encoding: Encoding
  /** False if control characters abound, as in a program or a picture. */
  readonly isText: boolean
  /** Says where the first byte is that the encoding lacks. */
  readonly problem: string | null
}

const SAMPLE_BYTES = 64 * 1024
/** The detector's names for encodings that are nearly a subset of one of ours. */
const SUPERSETS: Readonly<Record<string, Encoding>> = {
  'iso-8859-1': 'windows-1252',
  'iso-8859-7': 'windows-1253',
  'iso-8859-8': 'windows-1255',
  'iso-8859-9': 'windows-1254',
}

/** Decodes a file that a user has saved, by default in the detected encoding. */
export function decodeText(start: FileStart, encoding = detectEncoding(start)): DecodedText {
  const text = new TextDecoder(encoding).decode(start.bytes, { stream: !start.isWhole })
  const controls = text.slice(0, SAMPLE_BYTES).match(/[^\P{Cc}\s]/gu)?.length ?? 0
  const isText = !text.includes('\0') || controls <= 1 + Math.min(text.length, SAMPLE_BYTES) / 100
  if (isValid(start, encoding)) return { text, encoding, isText, problem: null }
  const line = text.slice(0, text.indexOf('\ufffd')).split(/\r\n?|\n/).length
  const problem = `Bytes that are not ${ENCODINGS[encoding].name} appear as \ufffd. The first is in line ${line}.`
  return { text, encoding, isText, problem }
}

/** Valid UTF-8 needs no detector, which would take English prose with one accent for Latin-1. */
function detectEncoding(start: FileStart): Encoding {
  if (isValid(start, 'utf-8')) return 'utf-8'
  const labels = analyse(start.bytes.subarray(0, SAMPLE_BYTES)).map(({ name }) =>
    name.toLowerCase(),
  )
  return (
    labels
      .map((label) => SUPERSETS[label] ?? label)
      .filter(isEncoding)
      .find((encoding) => isValid(start, encoding)) ?? 'windows-1252'
  )
}

function isValid({ bytes, isWhole }: FileStart, encoding: Encoding): boolean {
  try {
    new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: !isWhole })
    return true
  } catch {
    return false
  }
}
