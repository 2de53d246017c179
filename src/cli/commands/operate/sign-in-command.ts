import { Command } from 'commander'
import type { Config } from '../../../config.ts'
import { usesProvider } from '../../../config/tables/auth-table.ts'
import { createLog } from '../../../log.ts'
import { canonicalName, findAccount } from '../../../system/accounts/accounts.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { databaseInTime } from '../../database-in-time.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { print } from '../../print.ts'

type Options = ConfigOptions & JsonOption & { readonly user?: string }

export function signInCommand(context: CliContext): Command {
  const command = describe(withJson(withConfig(new Command('sign-in'))), {
    summary: 'create a one-time sign-in link',
    description:
      'Creates a link that signs in a browser to the Atelier on this machine. The link works once, within a day. It needs auth.method = "link", or "openid" or "saml" with --user, for example while the identity provider is away. With another method, the command says how users sign in. You need read access to the database.',
    examples: [
      ['atelier sign-in', 'prints a link for you'],
      ['atelier sign-in --json', 'as {"url": …}, for programs'],
      ['atelier sign-in --user alice', 'prints a link for another account'],
    ],
  })
  return command
    .option('--user <name>', 'the account to sign in (default: launcher.user)')
    .action(async (options: Options) => {
      const { newSignInLink } = await import('../../../supervisor/sign-in-link.ts')
      const { localInstance, signsInByLinks } =
        await import('../../../supervisor/local-instance.ts')
      const { publicAddress } = await import('../../../supervisor/public-address.ts')
      const log = createLog('silent', 'sign-in')
      const config = readConfig(context, options)
      const isForOne = usesProvider(config.auth.method) && options.user !== undefined
      if (!signsInByLinks(config) && !isForOne) {
        const { address } = localInstance(config, { named: context.account.name })
        throw otherwise(config, publicAddress(config, address))
      }
      const user = options.user && (await canonicalName(options.user))
      const isUnknown = user !== undefined && !(await findAccount(user))
      if (isUnknown && config.auth.method === 'link') {
        throw new CommandFailure(
          'ACCOUNT_REFUSED',
          `There is no account ${options.user} on this server.`,
        )
      }
      const url = await databaseInTime(newSignInLink(config, log, { user }))
      print(context, options, { text: url, json: { url } })
    })
}

function otherwise({ auth }: Config, address: string): CommandFailure {
  if (usesProvider(auth.method)) {
    return new CommandFailure(
      'SIGN_IN_OTHERWISE',
      `On this server, users sign in at their identity provider: ${address}/sign-in. To create a link for one of them, add --user NAME.`,
    )
  }
  const how =
    auth.method === 'proxied'
      ? `through the proxy in front of ${address}`
      : `by user name and password at ${address}/sign-in`
  return new CommandFailure(
    'SIGN_IN_OTHERWISE',
    `Sign-in links need auth.method = "link". On this server, users sign in ${how}. To run commands for a user, add --user NAME.`,
  )
}
