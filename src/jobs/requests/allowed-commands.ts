import type { Config } from '../../config.ts'
import { AtelierError } from '../../errors.ts'
import type { JobRequest } from '../workbench-job.ts'

/** The commands that administrators allow as jobs, by name. */
export type AllowedCommands = Config['jobs']['commands']

interface Words {
  readonly exe: string
  readonly args: readonly string[]
}

/**
 * Returns the program and arguments of an allowed command. Throws COMMAND_UNKNOWN, or BAD_REQUEST
 * for arguments that the command does not accept.
 */
export function allowedWords(
  request: Pick<JobRequest, 'command' | 'args'>,
  commands: AllowedCommands,
): Words {
  const name = request.command ?? ''
  // Ignore inherited properties of the object; only configured names count.
  const allowed = Object.hasOwn(commands, name) ? commands[name] : undefined
  if (allowed === undefined) {
    throw new AtelierError('COMMAND_UNKNOWN', `The command ${name} is not allowed here.`)
  }
  const { exe, args, arguments: takesMore } = allowed
  if (request.args.length > 0 && !takesMore) {
    const message = `The command ${name} accepts no additional arguments.`
    throw new AtelierError('BAD_REQUEST', message)
  }
  return { exe, args: [...args, ...request.args] }
}

/** Returns the commands as users see them, without the programs that they run. */
export function commandChoices(
  commands: AllowedCommands,
): readonly { readonly name: string; readonly title: string; readonly arguments: boolean }[] {
  return Object.entries(commands).map(([name, { title, arguments: takesMore }]) => ({
    name,
    title: title ?? name,
    arguments: takesMore,
  }))
}
