import { createHash } from 'node:crypto'
import {
  NO_EXPEDITED_REQUEUE,
  NO_HETJOBS,
  optionsNamed,
  optionWithLetter,
  type SbatchOption,
  type Treatment,
} from './sbatch-options.ts'

/** How much of a script is read, in bytes. */
export const HEAD_BYTES = 262_144
const MAX_DIRECTIVES = 100
const MAX_LENGTH = 1000
const PREFIX = '#SBATCH'

/** One option in the `#SBATCH` lines of a script, or a line or word that sbatch would not take. */
export interface Directive {
  readonly line: number
  /** The whole name of the option; empty for other text. */
  readonly name: string
  readonly value: string | undefined
  /** The option as sbatch gets it, such as `--ntasks=4` for `-n 4`, or the other text. */
  readonly text: string
  readonly treatment: Treatment
  /** Why it is ignored or refused. */
  readonly reason?: string | undefined
}

interface Word {
  readonly line: number
  readonly text: string
}

/** Reads the directives in the first HEAD_BYTES of a script as sbatch does, but also accepts files from Windows. */
export function readDirectives(head: Buffer): readonly Directive[] {
  const lines = new TextDecoder().decode(head).split(/\r?\n/)
  const firstCommand = lines.findIndex((line) => /^\s*[^#\s]/.test(line))
  const words: Word[] = []
  const others: Directive[] = []
  for (const [index, text] of lines.entries()) {
    const line = index + 1
    const isHeader = firstCommand < 0 || index < firstCommand
    if (isHeader && text.startsWith(PREFIX)) {
      const found = wordsOf(text.slice(PREFIX.length))
      if (found === undefined) others.push(other({ line, text }, 'A quotation mark is missing.'))
      else for (const word of found) words.push({ line, text: word })
      continue
    }
    const reason = whyIgnored(text, isHeader)
    if (reason !== undefined) others.push(other({ line, text }, reason, 'ignored'))
  }
  if (firstCommand < 0 && head.length >= HEAD_BYTES && words.length > 0) {
    const reason = `The comments before the first command must be shorter than ${HEAD_BYTES / 1024} KiB.`
    others.push(other({ line: lines.length, text: '#' }, reason))
  }
  return limited([...optionsIn(words), ...others].toSorted((a, b) => a.line - b.line))
}

/** Returns a hash of the `#SBATCH` lines, with which a job notices later changes. check-directives.sh computes the same. */
export function digestOf(head: Buffer): string {
  const lines = head.toString('latin1').split('\n')
  const text = lines.flatMap((line) => (line.startsWith(PREFIX) ? `${line}\n` : [])).join('')
  return createHash('sha256').update(text, 'latin1').digest('hex')
}

function whyIgnored(text: string, isHeader: boolean): string | undefined {
  if (text.startsWith(PREFIX)) return 'As with sbatch, lines after the first command do not count.'
  if (!isHeader) return undefined
  if (/^\s+#SBATCH\s/.test(text)) return 'As with sbatch, a line must begin with #SBATCH.'
  if (/^#(PBS|BSUB|SLURM)\s+-/.test(text)) return 'Atelier reads only #SBATCH lines.'
  return undefined
}

/** Splits a line into words, with quotes, backslashes and comments. Returns undefined if a quote stays open. */
function wordsOf(text: string): string[] | undefined {
  const words = ['']
  let quote = ''
  for (const [token] of text.matchAll(/\\.?|./gsu)) {
    if (token.startsWith('\\')) words.push(`${words.pop()}${token.slice(1)}`)
    else if (token === quote) quote = ''
    else if (quote === '' && token === '#') break
    else if (quote === '' && /["']/.test(token)) quote = token
    else if (quote === '' && /[ \t\r\v\f]/.test(token)) words.push('')
    else words.push(`${words.pop()}${token}`)
  }
  return quote === '' ? words.filter((word) => word !== '') : undefined
}

/** Parses the words of all lines as one command line, as getopt_long(3) does. */
function optionsIn(all: readonly Word[]): Directive[] {
  const words = [...all]
  const found: Directive[] = []
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (/^(hetjob|packjob|:)$/i.test(word.text)) found.push(other(word, NO_HETJOBS))
    else if (/^--\w/.test(word.text)) found.push(longOption(word, words))
    else if (/^-\w/.test(word.text)) found.push(shortOption(word, words))
    else found.push(other(word, 'This is no option. Put values that contain spaces in quotes.'))
    if (found.length > MAX_DIRECTIVES) break
  }
  return found
}

/** Reads `--name`, `--name=value` or `--name value`, and removes a separate value from `rest`. */
function longOption(word: Word, rest: Word[]): Directive {
  const [, name = '', attached] = /^--([^=]*)(?:=(.*))?$/s.exec(word.text) ?? []
  const [option, ...more] = optionsNamed(name)
  if (option !== undefined && more.length === 0) return withValue(word, option, attached, rest)
  // Plugins of Slurm add their own options.
  const hasNext = attached === undefined && rest[0]?.line === word.line && rest[0].text[0] !== '-'
  const value = hasNext ? rest.shift()?.text : attached
  if (option === undefined) return directive(word, { name, treatment: 'restricted' }, value)
  const names = [option, ...more].map((each) => `--${each.name}`)
  return other(word, `This can mean ${names.join(' or ')}. Write the whole name.`)
}

/** Reads `-n4` or `-n 4`. Of `-Hn4`, it returns the first option and leaves the others in `rest`. */
function shortOption(word: Word, rest: Word[]): Directive {
  const option = optionWithLetter(word.text.charAt(1))
  if (option === undefined) return other(word, 'sbatch has no such option.')
  const attached = word.text.slice(2) || undefined
  if (option.value !== 'none') return withValue(word, option, attached, rest)
  if (attached !== undefined) rest.unshift({ line: word.line, text: `-${attached}` })
  return directive(word, option, undefined)
}

function withValue(
  word: Word,
  option: SbatchOption,
  attached: string | undefined,
  rest: Word[],
): Directive {
  if (option.name === 'requeue' && attached === 'expedite') return other(word, NO_EXPEDITED_REQUEUE)
  if (option.value === 'none' && attached !== undefined) return other(word, 'It takes no value.')
  const value = option.value === 'required' ? (attached ?? rest.shift()?.text) : attached
  if (option.value === 'required' && !value) return other(word, 'Its value is missing.')
  return directive(word, option, value)
}

function directive(
  { line }: Word,
  { name, treatment, reason }: Pick<Directive, 'name' | 'treatment' | 'reason'>,
  value: string | undefined,
): Directive {
  const text = value === undefined ? `--${name}` : `--${name}=${value}`
  if (text.length > MAX_LENGTH || /[\p{Cc}\uFFFD]/u.test(text)) {
    return other({ line, text }, `It must be UTF-8 text of at most ${MAX_LENGTH} characters.`)
  }
  return {
    line,
    name: name === 'tasks-per-node' ? 'ntasks-per-node' : name,
    value,
    text,
    treatment,
    reason,
  }
}

function other({ line, text }: Word, reason: string, treatment: Treatment = 'refused'): Directive {
  const shown = text.trim().replaceAll(/\p{Cc}/gu, ' ')
  return { line, name: '', value: undefined, text: shown.slice(0, 200), treatment, reason }
}

/** Keeps the list short. Only lines that do not count may be left out. */
function limited(directives: readonly Directive[]): readonly Directive[] {
  const isIdle = ({ name, treatment }: Directive) => name === '' && treatment === 'ignored'
  const surplus = new Set(directives.filter(isIdle).slice(MAX_DIRECTIVES))
  const kept = directives.filter((each) => !surplus.has(each))
  const excess = kept.filter((each) => !isIdle(each))[MAX_DIRECTIVES]
  if (excess === undefined) return kept
  return [other(excess, `A script can have at most ${MAX_DIRECTIVES} options.`)]
}
