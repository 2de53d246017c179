import { readFileSync } from 'node:fs'
import { shellQuote } from './shell-quote.ts'

// Most programs in other languages travel as text, because their account, compute node or pod cannot read our files.

/** A line with which a shell program reads another file of ours. */
const INCLUDE = /^\. (\.\.?\/[\w./-]+\.sh)\n/gm

/**
 * Returns a program in shell, Python or R as one text, with the files that it includes, each once. Call it when a module
 * loads, because an upgrade replaces the files while this process runs.
 */
export function programText(file: URL, included = new Set<string>()): string {
  if (included.has(file.href)) return ''
  included.add(file.href)
  return withoutComments(readFileSync(file, 'utf8')).replaceAll(INCLUDE, (_line, path: string) =>
    programText(new URL(path, file), included),
  )
}

/** Removes the lines that begin with `#`, except for `#!`, because programs appear in process lists and job records. */
export function withoutComments(program: string): string {
  return program.replaceAll(/^[ \t]*#(?!!).*\n/gm, '').trimStart()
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
