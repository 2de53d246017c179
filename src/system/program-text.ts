import { readFileSync } from 'node:fs'
import { shellQuote } from './shell-quote.ts'
import { withoutComments } from './without-comments.ts'

// Plugins and checks get their programs as text, because their hosts need no files of ours. They share some programs with
// sessions and jobs, which run them as files below $ATELIER_RUNTIME (ides/runtime/). That folder has the layout of src/.
const SOURCES = new URL('../', import.meta.url)

/** A line with which a shell program reads another file of ours: beside itself, or from the runtime. */
const INCLUDE = /^\. (?:(\.\.?\/[\w./-]+\.sh)|"\$ATELIER_RUNTIME\/([\w./-]+)")\n/gm

/** The commands with which a shared program may use a file of the runtime, and their counterparts for a quoted text. */
const WITH_TEXT = {
  cat: (text: string) => `printf %s ${text}`,
  bash: (text: string) => `bash -c ${text} bash`,
  'python3 -I': (text: string) => `python3 -I -c ${text}`,
}
const USE = /\b(cat|bash|python3 -I) "\$ATELIER_RUNTIME\/([\w./-]+)"/g

/**
 * Returns a program in shell, Python or R as one text, with the files that it uses. It includes each file once. Call it
 * when a module loads, because an upgrade replaces the files while this process runs.
 */
export function programText(file: URL, included = new Set<string>()): string {
  if (included.has(file.href)) return ''
  included.add(file.href)
  const text = withoutComments(readFileSync(file, 'utf8'))
    .replaceAll(INCLUDE, (_line, beside: string | undefined, path: string) =>
      programText(beside === undefined ? new URL(path, SOURCES) : new URL(beside, file), included),
    )
    .replaceAll(USE, (_words, command: keyof typeof WITH_TEXT, path: string) =>
      WITH_TEXT[command](shellQuote(programText(new URL(path, SOURCES)))),
    )
  if (!text.includes('$ATELIER_RUNTIME/')) return text
  throw new Error(`${file.pathname} needs the runtime, so it cannot travel as text.`)
}

/** Returns the line with which a session or job reads a program of the runtime. `path` is below src/. */
export function fromRuntime(path: string): string {
  return `. "$ATELIER_RUNTIME/${path}"\n`
}

/** A text, the value of another variable when the program runs, or an array, which only bash has. */
export type ShellValue = string | { readonly variable: string } | readonly string[]

/** The variables of a shell program. Their prefix keeps them from overwriting the environment variables of users. */
export type ShellValues = Readonly<Record<`GIVEN_${string}`, ShellValue>>

/**
 * Returns a shell program that first sets these variables, without exporting them. If the program becomes an argument,
 * all users can read the values. Throws if the program uses a variable `GIVEN_…` that is missing.
 */
export function withValues(program: string, values: ShellValues, quote = shellQuote): string {
  const missing = program.match(/\bGIVEN_\w+/g)?.find((name) => !(name in values))
  if (missing !== undefined) throw new Error(`A shell program needs a value for ${missing}.`)
  const wordOf = (value: ShellValue) => {
    if (typeof value === 'string') return quote(value)
    if ('variable' in value) return `"$${value.variable}"`
    return `(${value.map((each) => quote(each)).join(' ')})`
  }
  const lines = Object.entries(values).map(([name, value]) => `${name}=${wordOf(value)}\n`)
  const interpreter = /^#!.*\n/.exec(program)?.[0] ?? ''
  return interpreter + lines.join('') + program.slice(interpreter.length)
}

/** Returns a list as one value for sh, which reads it with `eval "set -- $GIVEN_LIST"`. */
export function shellWords(words: readonly string[]): string {
  return words.map(shellQuote).join(' ')
}
