import type { Command } from 'commander'

export interface UserOption {
  readonly user?: string
}

/** Adds the option that selects the user, for commands that call the local server. */
export function withUser(command: Command): Command {
  return command.option(
    '--user <name>',
    'the user to act for, if the server has several; needs read access to the database (default: the account that called sudo)',
  )
}
