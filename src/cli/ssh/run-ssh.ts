import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isatty } from 'node:tty'
import { z } from 'zod'
import { systemCode } from '../../errors.ts'
import { HOST_SUFFIX, sessionNameIn } from '../../ides/ssh/host-name.ts'
import type { ApiClient } from '../client/api-client.ts'
import { connect, loginInUse, namedAtelier } from '../client/connect.ts'
import type { LocalOptions } from '../client/local-server.ts'
import { type Access, saveFile } from '../client/login.ts'
import { serverOfHost } from '../client/logins.ts'
import { OwnTokens } from '../client/own-tokens.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure, ExitWith } from '../failure.ts'
import { ACCESS_VARIABLE, FILES } from './client-files.ts'
import { sshSettings, writeClientFiles } from './ssh-settings.ts'

export interface SshOptions extends LocalOptions {
  readonly tty?: boolean
}

/** The exit code of ssh for its own errors. */
const FAILED = 255

const hostBody = z.object({
  id: z.string().regex(/^\w+$/),
  user: z.string().regex(/^[^\p{Cc}]+$/u),
})

/** `atelier ssh`. It needs no configuration and leaves no files. */
export async function runSsh(
  context: CliContext,
  { session, command }: { readonly session: string; readonly command: readonly string[] },
  given: SshOptions,
): Promise<void> {
  const server =
    given.server ?? (loginInUse(context, given) && serverOfHost(context.account.home, session))
  const options = { ...given, server }
  const client = await connect(context, options)
  const name = encodeURIComponent(sessionNameIn(session, client.address))
  const { id, user } = hostBody.parse(await client.request('GET', `/api/v1/ssh-hosts/${name}`))
  const signal = context.stopSignal()
  const folder = mkdtempSync(join(tmpdir(), 'atelier-ssh-'))
  try {
    writeClientFiles(folder)
    const args = [
      ...sshSettings({ folder, user, node: context.execPath }).flatMap((line) => ['-o', line]),
      // A shared connection would outlive the key and the token.
      '-oControlPath=none',
      '-oRemoteCommand=none',
      options.tty ? '-tt' : '-oRequestTTY=auto',
      '--',
      id + HOST_SUFFIX,
      ...remoteCommand(command, options.tty ?? isatty(0)),
    ]
    const exitCode = await withAccess(context, options, client, ({ authorities, ...access }) => {
      saveFile(join(folder, FILES.authorities), authorities ?? '')
      return ssh(
        args,
        { ...context.environment, [ACCESS_VARIABLE]: JSON.stringify(access) },
        signal,
      )
    })
    if (exitCode !== 0) throw new ExitWith(exitCode)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Returns the words that run a command, or a script on standard input, in the session's folder and nowhere else. */
export function remoteCommand(command: readonly string[], hasTerminal: boolean): readonly string[] {
  if (command.length === 0 && hasTerminal) return []
  // With `&&`, the second part of `a; b` would still run. So would the whole command after an `exit` of tcsh.
  return [
    `cd "$ATELIER_FOLDER" || exec /bin/sh -c 'exit ${FAILED}';`,
    ...(command.length === 0 ? ['exec "$SHELL"'] : command),
  ]
}

/** Runs `use` with an API token. On the local server, users have none, so it creates one for that time. */
async function withAccess(
  context: CliContext,
  options: LocalOptions,
  client: ApiClient,
  use: (access: Access) => Promise<number>,
): Promise<number> {
  const login = loginInUse(context, options)
  if (login !== undefined) return use(login)
  const named = namedAtelier(context.environment)
  if (named !== undefined) return use(named)
  const tokens = new OwnTokens({ client })
  const wanted = { name: 'atelier ssh', scopes: ['sessions', 'ssh'], expiresInDays: 7 }
  const { id, token } = await tokens.create(wanted)
  try {
    return await use({ address: client.address, token, isDirect: true, isLocal: true })
  } finally {
    // Otherwise the token expires.
    await tokens.revoke(id).catch(() => undefined)
  }
}

async function ssh(args: string[], env: NodeJS.ProcessEnv, stop: AbortSignal): Promise<number> {
  const child = spawn('ssh', args, { stdio: 'inherit', env })
  stop.addEventListener('abort', () => child.kill())
  try {
    const [code] = (await once(child, 'exit')) as [number | null]
    return code ?? FAILED
  } catch (error) {
    if (systemCode(error) !== 'ENOENT') throw error
    throw new CommandFailure('SSH_MISSING', "This computer has no ssh. Install OpenSSH's client.")
  }
}
