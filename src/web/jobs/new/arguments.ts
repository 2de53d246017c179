/** Parsed arguments; `problem` is null if the text is valid. */
interface Arguments {
  readonly args: readonly string[]
  readonly problem: string | null
}

/**
 * Splits a text into arguments as a shell does: at spaces and line breaks outside quotes. A backslash escapes the next
 * character, except in single quotes. Variables and patterns are not expanded. With `areParameters`, a list or dictionary
 * after `name=` keeps its quotes and spaces.
 */
export function parseArguments(text: string, areParameters = false): Arguments {
  const args: string[] = []
  let word: string | null = null
  let quote: '"' | "'" | null = null
  for (let at = 0; at < text.length; at += 1) {
    const each = text.charAt(at)
    const next = text.charAt(at + 1)
    if (quote !== null) {
      if (each === quote) quote = null
      else if (quote === '"' && each === '\\' && (next === '"' || next === '\\')) {
        word = `${word ?? ''}${next}`
        at += 1
      } else word = `${word ?? ''}${each}`
    } else if (areParameters && '[{'.includes(each) && /^[^=]+=$/.test(word ?? '')) {
      const end = findClosingBracket(text, at)
      if (end === undefined) return { args, problem: 'A bracket is not closed.' }
      word = `${word ?? ''}${text.slice(at, end + 1)}`
      at = end
    } else if (each === '"' || each === "'") {
      quote = each
      word ??= ''
    } else if (each === '\\' && next !== '') {
      word = `${word ?? ''}${next}`
      at += 1
    } else if (/\s/.test(each)) {
      if (word !== null) args.push(word)
      word = null
    } else word = `${word ?? ''}${each}`
  }
  if (word !== null) args.push(word)
  const problem =
    quote === null ? null : `A ${quote === '"' ? 'double' : 'single'} quote is not closed.`
  return { args, problem }
}

function findClosingBracket(text: string, start: number): number | undefined {
  let depth = 0
  for (const { 0: token, index } of text.slice(start).matchAll(/"(?:\\.|[^"\\])*"|[[\]{}]/g)) {
    if ('[{'.includes(token)) depth += 1
    else if (']}'.includes(token) && --depth === 0) return start + index
  }
  return undefined
}

/** Writes arguments as a text that `parseArguments` reads back. */
export function argumentsText(args: readonly string[]): string {
  return args.map(quoted).join(' ')
}

function quoted(argument: string): string {
  if (argument !== '' && !/[\s"'\\]|=[[{]/.test(argument)) return argument
  return `"${argument.replaceAll(/["\\]/g, '\\$&')}"`
}
