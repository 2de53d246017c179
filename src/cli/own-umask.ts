import { umask } from 'node:process'
import type { Command } from 'commander'
import type { CliContext } from './context.ts'

const USUAL = 0o022

/**
 * Makes a command and its subcommands ignore the caller's umask, for commands that write Atelier's own files. Other accounts
 * need many files of root. Every other account keeps a stricter umask, because its jobs inherit it.
 */
export function withOwnUmask(command: Command, { account }: Pick<CliContext, 'account'>): Command {
  return command.hook('preAction', () => {
    const inherited = umask(USUAL)
    if (!account.root) umask(inherited | USUAL)
  })
}
