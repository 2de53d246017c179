import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { Command } from 'commander'
import { z } from 'zod'
import { CLIENT_DAYS } from '../../../auth/api-token.ts'
import { readBearer } from '../../../auth/bearer.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { isLoopback } from '../../../system/proxy-variables.ts'
import { tokenFromBrowser } from '../../client/browser-login.ts'
import { clientWith } from '../../client/connect.ts'
import { type Login, notLoggedIn, removeLogin, type Route } from '../../client/login.ts'
import {
  chosenLogin,
  parseOrigin,
  type ServerOption,
  serverOption,
  storedLogins,
  storeLogin,
} from '../../client/logins.ts'
import type { CliContext } from '../../context.ts'
import { describe } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { readPassword } from '../../read-password.ts'

/** The name becomes a part of the SSH configuration. */
const meBody = z.object({ user: z.string().regex(/^\P{Cc}+$/u) })

interface LoginOptions {
  readonly ca?: string
  readonly browser: boolean
  readonly withToken?: boolean
}

export function loginCommand(context: CliContext): Command {
  return describe(new Command('login'), {
    summary: 'sign this computer in to a server',
    description: `Opens the server in your browser, where you allow this computer. The command then stores an API token for ${CLIENT_DAYS} days, which only you can read. The commands for sessions, jobs and SSH use that server from then on. Logins at other servers stay, with their host names. An earlier token for the same server is revoked. HTTPS_PROXY and NO_PROXY apply.`,
    examples: [
      ['atelier login https://atelier.example.org', 'opens your browser'],
      ['atelier login https://atelier.example.org --ca site.pem', "trusts the site's authority"],
    ],
  })
    .argument('<url>', 'the address of the server', parseOrigin)
    .option('--ca <file>', 'a certificate authority to trust (default: NODE_EXTRA_CA_CERTS)')
    .option('--no-browser', 'print an address for a browser elsewhere, and ask for its code')
    .option('--with-token', 'read an API token from standard input instead')
    .action((address: string, options: LoginOptions) => logIn(context, address, options))
}

export function logoutCommand(context: CliContext): Command {
  return describe(new Command('logout'), {
    summary: 'sign this computer out',
    description: 'Revokes the token of "atelier login", and removes it from this computer.',
    examples: [['atelier logout', 'also closes the SSH connections of this computer']],
  })
    .addOption(serverOption())
    .action((options: ServerOption) => logOut(context, options))
}

async function logIn(context: CliContext, address: string, options: LoginOptions): Promise<void> {
  const file = options.ca ?? (context.environment['NODE_EXTRA_CA_CERTS'] || undefined)
  const route = { address, authorities: file && readAuthorities(file) }
  await requireAtelier(route, context.environment)
  if (address.startsWith('http:') && !isLoopback(address))
    context.stderr.write(`atelier: Without HTTPS, others on the network can read your token.\n`)
  const token = options.withToken
    ? (await readPassword(context, 'Token')).trim()
    : await tokenFromBrowser(context, address, options.browser)
  if (readBearer(`Bearer ${token}`) === undefined)
    throw new CommandFailure('TOKEN_INVALID', 'That is not an API token. Tokens begin with atl_.')
  const client = clientWith({ ...route, token }, context.environment)
  const { user } = meBody.parse(await client.request('GET', '/api/v1/me'))
  const { suffix, replaced } = storeLogin(context.account.home, { ...route, token, user })
  if (replaced !== undefined && replaced.token !== token)
    await revoke(replaced, context.environment).catch(({ message }: Error) =>
      context.stderr.write(`atelier: ${message}\n`),
    )
  context.stdout.write(
    `Signed in to ${address} as ${user}.\nFor ssh, rsync and editors, run: ${ownCommand('ssh-config')}\nIts sessions are then the hosts NAME${suffix}.\n`,
  )
  for (const other of storedLogins(context.account.home).slice(1))
    context.stdout.write(
      `${other.login.address} keeps the hosts NAME${other.suffix}. Commands now need --server to use it.\n`,
    )
}

/** Finds a wrong address, proxy or certificate before the user goes to the browser. */
async function requireAtelier(route: Route, environment: NodeJS.ProcessEnv): Promise<void> {
  const { status, location } = await clientWith({ ...route, token: '' }, environment).page(
    '/health',
  )
  if (status === 200) return
  const advice = location ? `It redirects to ${location}.` : 'Check the address and your proxy.'
  const message = `${route.address} responded with status ${status}, and not as an Atelier server. ${advice}`
  throw new CommandFailure('NOT_ATELIER', message)
}

/** Returns the certificates in a file as PEM. Windows exports them as DER. */
function readAuthorities(file: string): string {
  try {
    const content = readFileSync(file)
    const certificates = content.toString().match(/-+BEGIN CERTIFICATE[^]+?END CERTIFICATE-+/g)
    return (certificates ?? [content]).map((each) => new X509Certificate(each).toString()).join('')
  } catch (error) {
    const message = `Cannot read a certificate from ${file}: ${(error as Error).message}`
    throw new CommandFailure('CERTIFICATE', message)
  }
}

async function logOut(
  { account, environment, stdout }: CliContext,
  { server }: ServerOption,
): Promise<void> {
  const stored = chosenLogin(account.home, server)
  if (stored === undefined) throw notLoggedIn()
  removeLogin(stored.folder)
  await revoke(stored.login, environment)
  stdout.write(`Signed out of ${stored.login.address}.\n`)
  const next = chosenLogin(account.home)
  if (next !== undefined) stdout.write(`Commands now use ${next.login.address}.\n`)
}

async function revoke(login: Login, environment: NodeJS.ProcessEnv): Promise<void> {
  try {
    await clientWith(login, environment).request('DELETE', '/api/v1/client/token')
  } catch (error) {
    if (error instanceof CommandFailure && error.code === 'TOKEN_INVALID') return
    const message = `The old token is removed from this computer, but still valid. Revoke it at ${login.address}/tokens. ${(error as Error).message}`
    throw new CommandFailure('FAILED', message)
  }
}
