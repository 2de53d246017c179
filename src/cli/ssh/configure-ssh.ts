import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, delimiter, isAbsolute, join } from 'node:path'
import { HOST_SUFFIX } from '../../ides/ssh/host-name.ts'
import { clientFolder, saveFile, requireLogin } from '../client/login.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import { configBlock, withBlock } from './config-block.ts'
import { sshSettings, writeClientFiles } from './ssh-settings.ts'

export interface ConfigureOptions {
  readonly file?: string
  readonly print?: boolean
  readonly remove?: boolean
}

/** `atelier ssh-config` */
export function configureSsh(context: CliContext, options: ConfigureOptions): void {
  const { account, stdout } = context
  const file = options.file ?? join(account.home, '.ssh', 'config')
  if (options.remove) {
    writeBlock(file, '')
    return void stdout.write(`${file} has no block of Atelier now.\n`)
  }
  const folder = clientFolder(account.home)
  const { user } = requireLogin(folder)
  writeClientFiles(folder)
  const block = configBlock(sshSettings({ folder, user, node: lastingNode(context) }))
  if (options.print) return void stdout.write(block)
  writeBlock(file, block)
  stdout.write(`Wrote a block into ${file}. To reach a session, run: ssh NAME${HOST_SUFFIX}\n`)
}

function writeBlock(file: string, block: string): void {
  try {
    // Many users link this file into a repository.
    const target = existsSync(file) ? realpathSync(file) : undefined
    const content = target === undefined ? Buffer.of() : readFileSync(target)
    const changed = withBlock(content, block, file)
    if (changed.equals(content)) return
    saveFile(target ?? file, changed, target === undefined ? undefined : statSync(target).mode)
  } catch (error) {
    if (error instanceof CommandFailure) throw error
    const message = `Cannot change ${file}: ${(error as Error).message}. With --print, you can add the block yourself.`
    throw new CommandFailure('SSH_CONFIG', message)
  }
}

/** Returns this Node by its link in the PATH, which outlasts updates, unless that link is for one shell only. */
function lastingNode({ execPath, environment }: CliContext): string {
  const links = (environment['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => isAbsolute(folder) && !folder.includes('fnm_multishells'))
    .map((folder) => join(folder, basename(execPath)))
  return links.find((link) => existsSync(link) && realpathSync(link) === execPath) ?? execPath
}
