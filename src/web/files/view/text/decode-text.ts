import { analyse } from 'chardet'
import { counted } from '../words.ts'
import { type Encoding, ENCODINGS, isEncoding } from './encodings.ts'

/** The bytes at the start of a file. */
export interface FileStart {
  readonly bytes: Uint8Array
  readonly isWhole: boolean
}

/** The encoding of a file. Only Unicode can be recognised for certain. */
export interface Detected {
  readonly encoding: Encoding
  readonly isGuess: boolean
}

const SAMPLE_BYTES = 16 * 1024
/** Below this confidence, in percent, the detector's answers for short values are noise. */
const CONFIDENT = 20
/** The detector's names for encodings that are nearly a subset of one of ours. */
const SUPERSETS: Readonly<Record<string, Encoding>> = {
  'iso-8859-1': 'windows-1252',
  'iso-8859-7': 'windows-1253',
  'iso-8859-8': 'windows-1255',
  'iso-8859-9': 'windows-1254',
}
/** A character of several bytes in UTF-8 (RFC 3629), or else one byte that is not ASCII. */
const UTF_8 =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]|\xed[\x80-\x9f])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}|[\x80-\xff]/g

/** Detects the encoding of a file; null if the file is not text. */
export function detectEncoding(start: FileStart): Detected | null {
  const { bytes } = start
  const unicode = markedEncoding(bytes) ?? unmarkedUtf16(bytes)
  if (unicode !== null) return { encoding: unicode, isGuess: false }
  if (isBinary(bytes)) return null
  // Other encodings rarely form valid sequences by chance, so some of them outweigh stray bytes.
  const { valid, stray } = scanUtf8(start)
  if (valid * 2 >= stray.length) return { encoding: 'utf-8', isGuess: false }
  return { encoding: guessEncoding(bytes), isGuess: true }
}

/** Decodes a file. A stray byte becomes U+FFFD, and `problem` says where the first one is. */
export function decodeText(
  start: FileStart,
  encoding: Encoding,
): { readonly text: string; readonly problem: string | null } {
  const { bytes, isWhole } = start
  const decoded = new TextDecoder(encoding).decode(bytes, { stream: !isWhole })
  const text = decoded.replaceAll('\0', '\ufffd')
  const { name } = ENCODINGS[encoding]
  if (text.includes('\ufffd') && encoding === 'utf-8') {
    // UTF-8 can also contain U+FFFD itself, which is no stray byte.
    const { stray } = scanUtf8(start)
    const [at] = stray
    if (at !== undefined) {
      const byte = bytes[at]?.toString(16).toUpperCase()
      const line = lineCount(new TextDecoder().decode(bytes.subarray(0, at)))
      return { text, problem: strayWords(stray.length, name, `0x${byte} in line ${line}`) }
    }
  }
  const marked = encoding === 'utf-8' ? decoded.split('\0') : text.split('\ufffd')
  if (marked.length === 1) return { text, problem: null }
  const place = `in line ${lineCount(marked[0] ?? '')}`
  return { text, problem: strayWords(marked.length - 1, `${name} text`, place) }
}

function strayWords(count: number, encoding: string, place: string): string {
  return count === 1
    ? `1 byte is not ${encoding} and appears as \ufffd: ${place}.`
    : `${counted(count, 'byte')} are not ${encoding} and appear as \ufffd. The first is ${place}.`
}

function lineCount(text: string): number {
  return text.split(/\r\n?|\n/).length
}

function markedEncoding([first, second, third]: Uint8Array): Encoding | null {
  if (first === 0xef && second === 0xbb && third === 0xbf) return 'utf-8'
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  return first === 0xfe && second === 0xff ? 'utf-16be' : null
}

/** Recognises UTF-16 without a byte order mark, as R and databases write it, if it is mostly ASCII. */
function unmarkedUtf16(bytes: Uint8Array): Encoding | null {
  const sample = bytes.subarray(0, SAMPLE_BYTES)
  if (sample.length < 8 || !sample.includes(0)) return null
  const fits = (encoding: Encoding) => {
    const text = new TextDecoder(encoding).decode(sample)
    return !text.includes('\0') && text.replaceAll(/[\t\n\r -~]/g, '').length < text.length / 2
  }
  return (['utf-16le', 'utf-16be'] as const).find(fits) ?? null
}

function isBinary(bytes: Uint8Array): boolean {
  if (!bytes.includes(0)) return false
  const controls = bytes.filter((byte) => byte < 9 || (byte > 13 && byte < 27)).length
  return controls > Math.max(1, bytes.length / 100)
}

/** Counts the valid characters of several bytes, and returns the offsets of invalid bytes. */
function scanUtf8({ bytes, isWhole }: FileStart): { valid: number; stray: readonly number[] } {
  let letters = ''
  for (let at = 0; at < bytes.length; at += SAMPLE_BYTES) {
    letters += String.fromCharCode(...bytes.subarray(at, at + SAMPLE_BYTES))
  }
  // The size limit may have split the last character.
  const end = isWhole ? bytes.length : bytes.length - 3
  let valid = 0
  const stray: number[] = []
  for (const { 0: found, index } of letters.matchAll(UTF_8)) {
    if (found.length > 1) valid += 1
    else if (index < end) stray.push(index)
  }
  return { valid, stray }
}

function guessEncoding(bytes: Uint8Array): Encoding {
  const words = wordsOf(bytes)
  const [best = 'windows-1252'] = analyse(words).flatMap(({ name, confidence }) => {
    const label = SUPERSETS[name.toLowerCase()] ?? name.toLowerCase()
    return confidence >= CONFIDENT && isEncoding(label) && !label.startsWith('utf') ? [label] : []
  })
  return best === 'windows-1252' ? (guessFromNames(words) ?? best) : best
}

/** Recognises two common encodings in lists of names, where the detector misses the frequent words of prose. */
function guessFromNames(words: Uint8Array): Encoding | null {
  const japanese = new TextDecoder('shift_jis').decode(words).replaceAll(/[ -~]+/g, ' ')
  const rest = japanese.replaceAll(/[\u3041-\u30ff\u4e00-\u9fff]{2,}/g, '')
  if (!rest.includes('\ufffd') && rest.length < japanese.length / 2) return 'shift_jis'
  // Within a word, these are letters such as ł and ą rather than the Western ³ and ¹.
  return /[a-z][\xb3\xb9\xbe\xbf][a-z]/i.test(String.fromCharCode(...words)) ? 'windows-1250' : null
}

/** Returns the values that are not ASCII, because the detector expects prose and a table is mostly numbers. */
function wordsOf(bytes: Uint8Array): Uint8Array {
  const words: number[] = []
  let from = 0
  for (let at = 0; at <= bytes.length && words.length < SAMPLE_BYTES; at++) {
    if (!'\t\n\r,;"'.includes(String.fromCharCode(bytes[at] ?? 10))) continue
    const value = bytes.subarray(from, Math.min(at, from + SAMPLE_BYTES))
    if (value.some((byte) => byte > 127)) words.push(...value, 32)
    from = at + 1
  }
  return Uint8Array.from(words)
}
