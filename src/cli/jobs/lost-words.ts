// Refuses a command line whose script would get other arguments, or other files, than the same words give it by hand.
import { existsSync, globSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { shellQuote } from '../../system/shell-quote.ts'
import { CommandFailure } from '../failure.ts'

/** The options that only select the server on this machine. */
const OF_LOCAL_SERVER = ['--config', '--set']

/** The options of atelier that programs often have too. */
const COMMON = new Set(['--name', '--time', '--gpus', '--image', '--env', '--results'])

interface CommandLine {
  /** The words after the name of the command. */
  readonly words: readonly string[]
  /** The script, as it was typed. */
  readonly file: string
}

/**
 * Refuses an option after the script that `atelier` would take for itself, although the script's `text` names it too, or
 * although it has no effect. Throws a CommandFailure. A module of the script may name further options, so it returns a note
 * about common ones. A document has no `text` here.
 */
export function checkTakenOptions(
  { words, file }: CommandLine,
  {
    text,
    usesLocalServer,
  }: { readonly text: string | undefined; readonly usesLocalServer: boolean },
): string | undefined {
  const own = words.includes('--') ? words.slice(0, words.indexOf('--')) : words
  if (!own.includes(file)) return undefined
  const flags = own.slice(own.indexOf(file) + 1).flatMap((word) => /^--?[\w-]+/.exec(word) ?? [])
  const isOfScript = (flag: string) => text?.includes(`'${flag}'`) || text?.includes(`"${flag}"`)
  const isLost = (flag: string) => !usesLocalServer && OF_LOCAL_SERVER.includes(flag)
  const flag = flags.find((option) => isOfScript(option) || isLost(option))
  if (flag === undefined) {
    // Arguments after -- show that the user knows the difference.
    const taken =
      text === undefined || own !== words ? [] : flags.filter((option) => COMMON.has(option))
    return taken.length === 0
      ? undefined
      : `${file} does not get ${taken.join(', ')}. Its own options belong after --.`
  }
  const forAtelier = isLost(flag) ? '' : ` If it is for atelier, put it before ${file}.`
  throw new CommandFailure(
    'USAGE',
    `${file} would not get ${flag}. Put -- before the arguments of the script: ${file} -- ${flag} …${forAtelier}`,
  )
}

/**
 * Refuses an argument that names a file or folder in `current`, because the job would look for it beside its script. Throws a
 * CommandFailure. Returns a note if an argument may name a new file.
 */
export function checkFolder(
  script: string,
  args: readonly string[],
  current: string,
): string | undefined {
  const folder = dirname(script)
  const names = args
    .flatMap((word) => [word, word.replace(/^-\w/, ''), ...word.split(/[=,]/)])
    .filter((name) => name !== '' && resolve(current, name) !== resolve(folder, name))
  const name = names.find((word) => isPathIn(current, word))
  if (name !== undefined) {
    throw new CommandFailure(
      'USAGE',
      `${name} is a path in the current folder, but a job starts in the folder of its file. To start it here, add "--workdir .". To start it there, add "--workdir ${shellQuote(relative(current, folder))}".`,
    )
  }
  const mayBeFile = names.some((word) => /\.[a-z]\w*$/i.test(word))
  return mayBeFile ? `The job starts in ${folder}, so relative paths begin there.` : undefined
}

/** Returns whether a word names something in a folder: itself, as a pattern, or by the folder of a new file. */
function isPathIn(folder: string, word: string): boolean {
  const [first = ''] = word.split('/')
  if (first === '') return false
  if (existsSync(resolve(folder, first))) return true
  // A pattern that matches every name may just as well be an operator or a query.
  return (
    /[*?]/.test(first) &&
    /\.\w/.test(first) &&
    globSync(first.replaceAll(/\*+/g, '*'), { cwd: folder }).length > 0
  )
}
