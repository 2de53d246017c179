import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline/promises'
import { requireUtf8 } from '../../config/require-utf8.ts'
import { whyUnread } from '../../config/secret-files.ts'
import { errorMessage } from '../../errors.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import { readPassword } from '../read-password.ts'
import { type FlagName, formatFlag, type SetupFlags } from './flags.ts'

/** The person at a terminal. */
export interface Terminal {
  ask(question: string): Promise<string>
  askSecret(question: string): Promise<string>
  say(text: string): void
}

/** Returns the terminal of a command, or undefined if a program runs it. */
export function findTerminal(context: CliContext): Terminal | undefined {
  const { stdin, stderr } = context
  if (!('isTTY' in stdin) || stdin.isTTY !== true) return undefined
  return {
    async ask(question) {
      stderr.write(`${question}: `)
      const lines = createInterface({ input: stdin, terminal: false })
      try {
        for await (const line of lines) return line
        throw new CommandFailure('USAGE', 'Setup has ended without an answer, and changed nothing.')
      } finally {
        lines.close()
      }
    },
    askSecret: (question) => readPassword(context, question),
    say: (text) => void stderr.write(`${text}\n`),
  }
}

interface Question<T> {
  readonly text: string
  readonly parse: (text: string) => T
  /** The answer of an earlier run, which is not asked for again. */
  readonly earlier?: T | undefined
  /** The answer for an empty line, and without a terminal. */
  readonly standard?: string
}

/** Takes each answer from its option, from an earlier run, or from the terminal. */
export class Questions {
  readonly flags: SetupFlags
  readonly #terminal: Terminal | undefined

  constructor(flags: SetupFlags, terminal: Terminal | undefined) {
    this.flags = flags
    this.#terminal = terminal
  }

  get hasTerminal(): boolean {
    return this.#terminal !== undefined
  }

  /** Returns the value of an option, if it is given. */
  option<T>(name: FlagName, parse: (text: string) => T): T | undefined {
    const text = this.flags[name]
    try {
      return typeof text === 'string' ? parse(text) : undefined
    } catch (cause) {
      throw new CommandFailure('USAGE', `${formatFlag(name)}: ${errorMessage(cause)}`, { cause })
    }
  }

  /** Asks until the answer is valid. */
  async answer<T>(name: FlagName, { text, parse, earlier, standard }: Question<T>): Promise<T> {
    const known = this.option(name, parse) ?? earlier
    if (known !== undefined) return known
    if (this.#terminal === undefined) {
      if (standard !== undefined) return parse(standard)
      throw missing(name, text)
    }
    for (;;) {
      const line = await this.#terminal.ask(standard === undefined ? text : `${text} [${standard}]`)
      try {
        return parse(line.trim() || (standard ?? ''))
      } catch (error) {
        this.#terminal.say(errorMessage(error))
      }
    }
  }

  /** Reads a secret from the file of an option, or from the terminal. A new password is typed twice. */
  async secret(name: FlagName, text: string, { isNew = false } = {}): Promise<string> {
    const stored = this.option(name, readSecret)
    if (stored !== undefined) return stored
    if (this.#terminal === undefined) throw missing(name, text)
    for (;;) {
      const secret = await this.#terminal.askSecret(text)
      if (secret === '') this.#terminal.say('It must not be empty.')
      else if (!isNew || secret === (await this.#terminal.askSecret('Once more'))) return secret
      else this.#terminal.say('The two passwords differ.')
    }
  }

  /** Throws if one of these options is given. `reason` follows the name of the option. */
  refuse(names: readonly FlagName[], reason: string): void {
    const name = names.find((candidate) => this.flags[candidate] !== undefined)
    if (name !== undefined) throw new CommandFailure('USAGE', `${formatFlag(name)} ${reason}.`)
  }
}

function missing(name: FlagName, question: string): CommandFailure {
  return new CommandFailure(
    'USAGE',
    `Setup has no terminal to ask: "${question}". Add ${formatFlag(name)}.`,
  )
}

/** Reads a text file as editors save it. Throws an Error that names the file. */
export function readTextFile(file: string): string {
  let bytes: Buffer
  try {
    bytes = readFileSync(file)
  } catch (cause) {
    throw new Error(`${file} ${whyUnread(cause)}.`, { cause })
  }
  const text = requireUtf8(bytes)
  if (typeof text !== 'string') throw new Error(`${file} ${text.says}.`)
  return text
}

/** Reads a file with one line, whose spaces may belong to the secret. */
export function readSecret(file: string): string {
  const secret = readTextFile(file).replace(/[\r\n]+$/, '')
  if (secret === '') throw new Error(`${file} is empty.`)
  if (/\p{Cc}/u.test(secret)) throw new Error(`${file} must have only one line.`)
  return secret
}
