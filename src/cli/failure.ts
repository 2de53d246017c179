import { ConfigError } from '../config.ts'
import { AtelierError, errorMessage } from '../errors.ts'

export const EXIT = { ok: 0, error: 1, usage: 2 } as const

/** An error of a command. `message` is a sentence for the user. */
export class CommandFailure extends Error {
  readonly code: string

  constructor(code: string, message: string, options?: { cause?: unknown }) {
    super(message, options)
    this.name = 'CommandFailure'
    this.code = code
  }
}

/** Ends the command with this exit code and no message, for example with the exit code of a job. */
export class ExitWith extends Error {
  readonly exitCode: number

  constructor(exitCode: number) {
    super(`exit code ${exitCode}`)
    this.name = 'ExitWith'
    this.exitCode = exitCode
  }
}

/** Returns the message for an error, in words for the user. */
export function describeError(error: unknown): string {
  const { message, problems } = asFailure(error)
  return message + listed(problems)
}

interface Failure {
  readonly code: string
  readonly message: string
  readonly problems?: readonly string[]
}

/** Returns an error as --json prints it. */
export function asFailure(error: unknown): Failure {
  if (error instanceof ConfigError) {
    const { problems } = error
    const message = `The configuration has ${problems.length === 1 ? 'a mistake' : `${problems.length} mistakes`}`
    return { code: 'CONFIG_INVALID', message, problems }
  }
  if (error instanceof CommandFailure || error instanceof AtelierError) {
    return { code: error.code, message: error.message }
  }
  return { code: 'FAILED', message: errorMessage(error) }
}

function listed(problems: readonly string[] | undefined): string {
  return problems ? `:${problems.map((problem) => `\n  ${problem}`).join('')}` : ''
}
