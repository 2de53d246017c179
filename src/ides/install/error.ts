import { installCommand } from './installed.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'
import { CommandFailed } from './command.ts'

/** A failed installation: a message for users, without paths or addresses, and the command that fixes it. */
export class InstallError extends Error {
  readonly mend: string

  constructor(message: string, mend: string, options?: { cause?: unknown }) {
    super(message, options)
    this.name = 'InstallError'
    this.mend = mend
  }
}

/** Explains the output of a failed command if the cause is a common one. */
export function knownMishap(output: string): string | undefined {
  if (/ENOSPC|No space left on device/i.test(output)) return 'The disk is full.'
  if (/EACCES|Permission denied/i.test(output))
    return 'There is no write access to a file or folder.'
  if (
    /SELF_SIGNED_CERT|UNABLE_TO_VERIFY|UNABLE_TO_GET_ISSUER|CERTIFICATE_VERIFY_FAILED|UnknownIssuer|SSL certificate problem|SSL peer certificate/.test(
      output,
    )
  ) {
    return 'The certificate of the package registry is not trusted.'
  }
  if (
    /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ERR_SOCKET_TIMEOUT|Temporary failure|Failed to establish|timed out|Could not fetch|Unable to locate package|Could not resolve(?! dependency)|Could not connect|HTTP 000|error sending request/i.test(
      output,
    )
  ) {
    return 'The package registry is unreachable.'
  }
  return undefined
}

/** Converts any error of an installation to an InstallError. An abort gets its own message. */
export function asInstallError(error: unknown, ide: BuiltInIde, signal: AbortSignal): InstallError {
  if (signal.aborted) {
    return new InstallError('The installation was stopped.', installCommand(ide), { cause: error })
  }
  if (error instanceof InstallError) return error
  const details = error instanceof CommandFailed ? error.output : String(error)
  return new InstallError(
    knownMishap(details) ?? 'The installation failed. The log has the details.',
    installCommand(ide),
    { cause: error },
  )
}
