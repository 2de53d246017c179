import { Command, InvalidArgumentError, Option } from 'commander'
import { SCOPE_HELP, SCOPES } from '../../../auth/api-token.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { apiCommand } from '../../api-command.ts'
import type { ConfigOptions } from '../../options/config-options.ts'
import { ClusterUsers } from '../../client/cluster-users.ts'
import { connect, connectAsAdministrator } from '../../client/connect.ts'
import type { CliContext } from '../../context.ts'
import type { JsonOption } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { readLifetime } from '../../options/times.ts'
import { OwnTokens } from '../../client/own-tokens.ts'
import { print, textTable } from '../../print.ts'
import type { UserOption } from '../../options/user-option.ts'

type Options = ConfigOptions & JsonOption & UserOption

export function tokenCommand(context: CliContext): Command {
  const create = apiCommand('create', {
    summary: 'create an API token',
    description:
      'Creates an API token and prints only the token on standard output. You cannot see it again, because Atelier stores only its hash. Programs send it as "Authorization: Bearer TOKEN". It gives access to the API, but does not open sessions in a browser.',
    examples: [
      ['atelier token create --name laptop --scope sessions --scope read', 'works for 90 days'],
      [
        'atelier token create --name ci --scope read --expires never > ci.token',
        'saves it to a file',
      ],
    ],
  })
    .requiredOption('--name <name>', 'a name to recognize the token in the list')
    .addOption(
      new Option('--scope <scope...>', `what the token may do. ${SCOPE_HELP} Repeatable`)
        .choices(SCOPES)
        .makeOptionMandatory(),
    )
    .addOption(
      new Option('--expires <days>', 'the lifetime: 1d to 3650d, or never')
        .default({ days: 90 }, '90d')
        .argParser(lifetime),
    )
    .action((options: Options & CreateOptions) => createToken(context, options))

  const list = apiCommand('list', {
    summary: 'show your API tokens',
    description:
      'Shows your API tokens, oldest first: id, name, scopes, expiry and last use. It cannot show the tokens themselves.',
    examples: [
      ['atelier token list', 'as a table'],
      ['atelier token list --json', 'with all fields of the API'],
    ],
  }).action((options: Options) => listTokens(context, options))

  const revoke = apiCommand('revoke', {
    summary: 'revoke an API token',
    description: 'Revokes an API token permanently and at once.',
    examples: [['atelier token revoke 4f0q2m8x1c7z', 'with the id from "atelier token list"']],
  })
    .argument('<id>', 'the id of the token')
    .action((id: string, options: Options) => revokeToken(context, id, options))

  const command = new Command('token')
    .summary('create, list and revoke API tokens')
    .description(
      'Your API tokens. Programs use them to call the API for you, and so does this command line on other machines.',
    )
  for (const each of [create, list, revoke]) command.addCommand(each)
  return command
}

interface CreateOptions {
  readonly name: string
  readonly scope: readonly string[]
  readonly expires: Lifetime
}

// An object, because commander treats null as a missing value.
interface Lifetime {
  readonly days: number | null
}

function lifetime(text: string): Lifetime {
  const days = readLifetime(text)
  if (days !== undefined) return { days }
  throw new InvalidArgumentError('Use a form like 90d, from 1d to 3650d, or never.')
}

async function createToken(context: CliContext, options: Options & CreateOptions): Promise<void> {
  const { name, scope, expires } = options
  const wanted = { name, scopes: scope, expiresInDays: expires.days }
  const created = await (await ownTokens(context, options)).create(wanted)
  print(context, options, { text: created.token, json: created })
  // On standard error, because standard output is for the token; only for users at a terminal.
  if (!options.json && context.stdout.isTTY) {
    context.stderr.write('Save this token now: you cannot see it again.\n')
  }
}

async function listTokens(context: CliContext, options: Options): Promise<void> {
  const items = await (await existingTokens(context, options)).list()
  const rows = items.map(({ id, name, scopes, expiresAt, lastUsedAt }) => [
    id,
    name,
    scopes.join(','),
    expiresAt === null ? 'never' : formatTime(expiresAt),
    lastUsedAt === null ? 'never' : formatTime(lastUsedAt),
  ])
  const text =
    rows.length === 0
      ? `You have no API tokens. Create one with: ${ownCommand('token create')}`
      : textTable(['ID', 'NAME', 'SCOPES', 'EXPIRES', 'LAST USED'], rows)
  print(context, options, { text, json: { items } })
}

async function revokeToken(context: CliContext, id: string, options: Options): Promise<void> {
  await (await existingTokens(context, options)).revoke(id)
  print(context, options, { text: `${id}  revoked`, json: { id, revoked: true } })
}

async function ownTokens(context: CliContext, options: Options): Promise<OwnTokens> {
  return new OwnTokens({ client: await connect(context, options) })
}

/** Like `ownTokens`, but also for a user in --user who has no access or no account. */
async function existingTokens(
  context: CliContext,
  options: Options,
): Promise<Pick<OwnTokens, 'list' | 'revoke'>> {
  const { user } = options
  try {
    return await ownTokens(context, options)
  } catch (error) {
    const isRefused = error instanceof CommandFailure && error.code === 'ACCOUNT_REFUSED'
    if (user === undefined || !isRefused) throw error
    const users = new ClusterUsers({ client: await connectAsAdministrator(context, options) })
    return {
      list: async () => (await users.get(user)).tokens,
      revoke: (id) => users.revokeToken(user, id),
    }
  }
}
