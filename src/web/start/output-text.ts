/** The maximum number of lines of an IDE's output; older ones are dropped in blocks. */
export const MAX_LINES = 5000
const BLOCK_LINES = 250
const MAX_LINE_LENGTH = 2000
const MAX_ESCAPE_LENGTH = 200
const ESCAPE = '\u001b'
const BELL = '\u0007'
const CONTROL = /\p{Cc}/u

/** A block of output lines, which can only grow; `key` identifies it. */
export interface OutputBlock {
  readonly key: number
  readonly lines: number
  readonly text: string
}

/** The output so far: complete lines in blocks, the incomplete last line, and an incomplete escape sequence. */
export interface OutputText {
  readonly blocks: readonly OutputBlock[]
  readonly partial: string
  readonly escape: string
}

export const NO_OUTPUT: OutputText = { blocks: [], partial: '', escape: '' }

/** Adds a chunk of terminal text to the output. Removes escape sequences, applies `\r`, and drops old lines. */
export function withOutput(output: OutputText, chunk: string): OutputText {
  const [text, escape] = splitOpenEscape(output.escape + chunk)
  const lines = (output.partial + withoutEscapes(text)).split('\n')
  const partial = shortenedSoFar(overwritten(lines.pop() ?? ''))
  return { blocks: withLines(output.blocks, lines.map(finishedLine)), partial, escape }
}

export function outputAsText({ blocks, partial }: OutputText): string {
  return blocks.map(({ text }) => text).join('') + finishedLine(partial)
}

/** Converts a log to plain text, like live output. */
export function plainText(log: string): string {
  return outputAsText(withOutput(NO_OUTPUT, log))
}

function withLines(
  blocks: readonly OutputBlock[],
  lines: readonly string[],
): readonly OutputBlock[] {
  const grown = [...blocks]
  let rest = lines.slice(-MAX_LINES)
  while (rest.length > 0) {
    const last = grown.at(-1)
    const open = last !== undefined && last.lines < BLOCK_LINES
    const block = open ? last : { key: (last?.key ?? 0) + 1, lines: 0, text: '' }
    const added = rest.slice(0, BLOCK_LINES - block.lines)
    rest = rest.slice(added.length)
    if (open) grown.pop()
    grown.push({
      key: block.key,
      lines: block.lines + added.length,
      text: block.text + added.map((line) => `${line}\n`).join(''),
    })
  }
  return grown.slice(-MAX_LINES / BLOCK_LINES)
}

function finishedLine(line: string): string {
  return shortened(overwritten(line).replace(/\r$/, ''))
}

// Returns what a terminal shows: the text after the last carriage return that is not at the end.
function overwritten(line: string): string {
  return line.slice(line.lastIndexOf('\r', line.length - 2) + 1)
}

function shortened(line: string): string {
  return line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)}…` : line
}

// Keeps a final carriage return, because the next text overwrites the line.
function shortenedSoFar(line: string): string {
  return line.endsWith('\r') ? `${shortened(line.slice(0, -1))}\r` : shortened(line)
}

function splitOpenEscape(text: string): [text: string, open: string] {
  const start = text.lastIndexOf(ESCAPE)
  if (start === -1 || text.length - start > MAX_ESCAPE_LENGTH) return [text, '']
  const tail = text.slice(start + 1)
  const open = /^(?:\[[0-?]*)?[ -/]*$/.test(tail) || (tail.startsWith(']') && !CONTROL.test(tail))
  return open ? [text.slice(0, start), text.slice(start)] : [text, '']
}

function withoutEscapes(text: string): string {
  const [first = '', ...parts] = text.split(ESCAPE)
  // Browsers show control characters, except tab and line ends, as boxes.
  return (first + parts.map(afterEscape).join('')).replace(/[^\P{Cc}\t\n\r]/gu, '')
}

function afterEscape(part: string): string {
  if (part.startsWith('[')) return part.replace(/^\[[0-?]*[ -/]*[@-~]?/, '')
  if (part.startsWith(']')) {
    const end = part.search(CONTROL)
    if (end === -1) return ''
    return part.slice(part[end] === BELL ? end + 1 : end)
  }
  return part.replace(/^[ -/]*[0-~]?/, '')
}
