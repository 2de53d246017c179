import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, delimiter, isAbsolute, join } from 'node:path'
import { hostLabelAmong } from '../../ides/ssh/host-name.ts'
import { clientWith } from '../client/connect.ts'
import { type Login, notLoggedIn, saveFile } from '../client/login.ts'
import { storedLogins } from '../client/logins.ts'
import { type OwnSession, OwnSessions } from '../client/own-sessions.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import { configBlock, withBlock } from './config-block.ts'
import { sshSettings, writeClientFiles } from './ssh-settings.ts'

export interface ConfigureOptions {
  readonly file?: string
  readonly print?: boolean
  readonly remove?: boolean
}

export async function configureSsh(context: CliContext, options: ConfigureOptions): Promise<void> {
  const { account, stdout } = context
  const file = options.file ?? join(account.home, '.ssh', 'config')
  if (options.remove) {
    writeBlock(file, '')
    return void stdout.write(`${file} has no block of Atelier now.\n`)
  }
  const logins = storedLogins(account.home)
  if (logins.length === 0) throw notLoggedIn()
  const servers = logins.map(async ({ folder, suffix, login }) => {
    writeClientFiles(folder)
    const settings = sshSettings({ folder, user: login.user, node: lastingNode(context) })
    return { suffix, settings, labels: await labelsAt(context, login) }
  })
  const block = configBlock(await Promise.all(servers))
  if (options.print) return void stdout.write(block)
  writeBlock(file, block)
  stdout.write(`Wrote a block into ${file}.\n`)
  for (const { suffix, login } of logins)
    stdout.write(`To reach a session of ${login.address}, run: ssh NAME${suffix}\n`)
}

/** Returns the labels of the user's sessions; none if the server does not list them. */
async function labelsAt(
  { environment, stderr }: CliContext,
  login: Login,
): Promise<readonly string[]> {
  try {
    const all = await new OwnSessions({ client: clientWith(login, environment) }).list()
    const hasEnded = ({ state }: OwnSession) => state === 'Stopped' || state === 'Failed'
    const labels = all.map((session) => hostLabelAmong(all, session, hasEnded))
    return labels.filter((label) => /^\w[\w-]*$/.test(label))
  } catch (error) {
    stderr.write(
      `atelier: Editors will list no sessions of ${login.address}. ${(error as Error).message}\n`,
    )
    return []
  }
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
