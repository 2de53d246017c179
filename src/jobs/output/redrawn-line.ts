const ESCAPE = '\u001b'
/** Escape sequences, such as colours and window titles. */
const SEQUENCE = String.raw`${ESCAPE}(?:\[[0-?]*[ -/]*[@-~]|\][^\u0007${ESCAPE}]*(?:\u0007|${ESCAPE}\\)?)`
const ANY_ESCAPE = new RegExp(ESCAPE)
const SEQUENCES = new RegExp(SEQUENCE, 'g')
const TOKENS = new RegExp(`${SEQUENCE}|[^]`, 'gu')
const STYLES = new RegExp(String.raw`${ESCAPE}\[[\d;:]*m`, 'g')
const RESETS = new RegExp(String.raw`^${ESCAPE}\[0*m$`)
/** Erases the line to the right of the cursor, or the whole line. */
const ERASE = new RegExp(String.raw`${ESCAPE}\[[02]?[KJ]`)
const RESET = `${ESCAPE}[0m`
/** How far to search for earlier styles, in UTF-16 units. */
const STYLED = 1000

/**
 * Returns what a terminal shows of a line that was redrawn with carriage returns: the last text, and what remains of
 * longer texts before it. Takes linear time, and keeps colours.
 */
export function visibleLine(line: string): string {
  if (!line.includes('\r')) return line
  // V8's optimiser would move `includes` into the loop, where it reads the whole line for each redraw.
  const isStyled = ANY_ESCAPE.test(line)
  let visible = ''
  let columns = 0
  for (let end = line.length; end >= 0;) {
    const begin = end === 0 ? 0 : line.lastIndexOf('\r', end - 1) + 1
    if (end - begin > columns) {
      const text = line.slice(begin, end)
      const width = isStyled ? widthOf(text) : lengthOf(text)
      if (width > columns) {
        const styles = isStyled ? stylesBefore(line, begin) : ''
        const rest = fromColumn(text, columns)
        visible += (isStyled && visible !== '' ? RESET : '') + styles + rest
        columns = width
      }
    }
    if (isStyled && ERASE.test(line.slice(begin, end))) break
    end = begin - 1
  }
  return visible
}

/** Returns a shorter line that looks the same, also after more text is added. */
export function shortenedLine(line: string): string {
  const last = line.lastIndexOf('\r')
  return last < 0 ? line : `${visibleLine(line)}${line.slice(last)}`
}

/** Returns the text without colours and other escape sequences. */
export function withoutSequences(text: string): string {
  return text.replace(SEQUENCES, '')
}

function lengthOf(text: string): number {
  let length = 0
  for (const _ of text) length++
  return length
}

function widthOf(text: string): number {
  return lengthOf(withoutSequences(text))
}

/** Returns the text after its first `columns` characters, with the styles that are set before. */
function fromColumn(text: string, columns: number): string {
  if (columns === 0) return text
  let styles = ''
  let column = 0
  for (const { 0: token, index } of text.matchAll(TOKENS)) {
    if (column === columns) return styles + text.slice(index)
    if (token.length > 1 && token.startsWith(ESCAPE)) {
      if (token.endsWith('m')) styles += token
    } else column++
  }
  return ''
}

/** Returns the styles that apply at this place of a line. */
function stylesBefore(line: string, place: number): string {
  const styles = line.slice(Math.max(0, place - STYLED), place).match(STYLES) ?? []
  return styles.slice(styles.findLastIndex((style) => RESETS.test(style)) + 1).join('')
}
