import { Command, InvalidArgumentError } from 'commander'
import type { SecretJson } from '../../../api/credentials/secrets.ts'
import { MAX_SECRET_BYTES } from '../../../credentials/secrets/secret.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { apiCommand } from '../../api-command.ts'
import { connect, connectAsAdministrator } from '../../client/connect.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import type { ConfigOptions } from '../../options/config-options.ts'
import type { UserOption } from '../../options/user-option.ts'
import { print, textTable } from '../../print.ts'
import { readPassword } from '../../read-password.ts'

type Options = ConfigOptions & JsonOption & UserOption & { readonly group?: string }

const NAME = ['<name>', 'the name of its variable'] as const
const GROUP = [
  '--group <name>',
  'for administrators and roles: the group whose members get the secret, and can read it',
  oneGroup,
] as const

export function secretCommand(context: CliContext): Command {
  const set = apiCommand('set', {
    summary: 'add or replace a secret',
    description:
      'Asks for the value, or reads all of standard input, byte for byte. Your new sessions and jobs get it as a variable.',
    examples: [['atelier secret set DB_PASSWORD', 'asks for the value']],
  })
    .argument(...NAME)
    .option('--as-file', 'the variable has the path of a private file with the value')
    .option('--on-request', 'only for jobs and schedules that name it with --secret')
    .option(...GROUP)
    .action(async (name: string, options: Options & { asFile?: true; onRequest?: true }) => {
      const { client, path } = await placeOf(context, name, options)
      const value = await readValue(context, name)
      const all = options.group === undefined ? '/api/v1/secrets' : '/api/v1/group-secrets'
      const { items } = (await client.request('GET', all)) as { items: SecretJson[] }
      const before = items.find(
        (each) => each.name === name && each.group === (options.group ?? null),
      )
      const form = {
        isFile: options.asFile ?? before?.isFile ?? false,
        isAutomatic: !options.onRequest && (before?.isAutomatic ?? true),
      }
      await client.request('PUT', path, { ...form, valueBase64: value.toString('base64') })
      if (!form.isFile && value.toString().endsWith('\n')) {
        context.stderr.write(
          'atelier: Warning: The value ends with a line break. If that is wrong, set it again with printf %s instead of echo.\n',
        )
      }
      const who = form.isAutomatic
        ? 'New sessions and jobs get it.'
        : `Jobs get it with --secret ${name}.`
      print(context, options, { text: `${name} is set. ${who}`, json: { name, ...form } })
    })

  const list = apiCommand('list', {
    summary: 'show your secrets',
    description: 'Shows the names of your secrets and of those of your groups, but no values.',
    examples: [['atelier secret list', 'as a table']],
  })
    .option(
      '--all-groups',
      'for administrators and roles: the secrets of all groups that you manage',
    )
    .action(async (options: Options & { allGroups?: true }) => {
      const client = await (options.allGroups ? connectAsAdministrator : connect)(context, options)
      const path = options.allGroups ? '/api/v1/group-secrets' : '/api/v1/secrets'
      const json = (await client.request('GET', path)) as { items: SecretJson[] }
      const rows = json.items.map(({ name, group, isFile, isAutomatic, isLost, changedAt }) => [
        name,
        group ?? '-',
        isFile ? 'file' : 'variable',
        isAutomatic ? 'always' : 'on request',
        isLost ? 'lost: set it again' : formatTime(changedAt),
      ])
      const text =
        rows.length === 0
          ? 'There are no secrets.'
          : textTable(['NAME', 'GROUP', 'FORM', 'APPLIES', 'CHANGED'], rows)
      print(context, options, { text, json })
    })

  const remove = apiCommand('delete', {
    summary: 'delete a secret',
    description: 'Deletes a secret. Running sessions and jobs keep it.',
    examples: [['atelier secret delete DB_PASSWORD', 'for good']],
  })
    .argument(...NAME)
    .option(...GROUP)
    .action(async (name: string, options: Options) => {
      const { client, path } = await placeOf(context, name, options)
      await client.request('DELETE', path)
      print(context, options, {
        text: `${name} is deleted. Running sessions and jobs keep it.`,
        json: { name },
      })
    })

  return describe(new Command('secret'), {
    summary: 'keep passwords and keys for your sessions and jobs',
    description:
      'Passwords and keys that your sessions, jobs and schedules get as variables or files.',
    examples: [['atelier secret list', 'shows their names']],
    subcommands: [set, list, remove],
  })
}

function oneGroup(text: string, before: string | undefined): string {
  if (before !== undefined) throw new InvalidArgumentError('Name one group at a time.')
  return text.replace(/^@/, '')
}

async function placeOf(context: CliContext, name: string, options: Options) {
  // NAME=VALUE must not become a part of a URL.
  if (!/^\w+$/.test(name))
    throw new CommandFailure(
      'USAGE',
      'Give only the name of the secret, with letters, digits and _.',
    )
  if (options.group === undefined)
    return { client: await connect(context, options), path: `/api/v1/secrets/${name}` }
  const path = `/api/v1/group-secrets/${name}?group=${encodeURIComponent(options.group)}`
  return { client: await connectAsAdministrator(context, options), path }
}

async function readValue(context: CliContext, name: string): Promise<Buffer> {
  const { stdin } = context
  if ('isTTY' in stdin && stdin.isTTY === true) return askValue(context, name)
  let value = Buffer.alloc(0)
  for await (const chunk of stdin) {
    value = Buffer.concat([value, Buffer.from(chunk)])
    if (value.length > MAX_SECRET_BYTES)
      throw new CommandFailure('USAGE', `A secret has at most ${MAX_SECRET_BYTES / 1024} KiB.`)
  }
  return value
}

/** Asks for one line. Refuses pasted text with more lines, which the prompt would cut off. */
async function askValue(context: CliContext, name: string): Promise<Buffer> {
  let typed = ''
  const collect = (chunk: Buffer | string) => void (typed += chunk.toString())
  context.stdin.on('data', collect)
  const line = await readPassword(context, `Value of ${name}`).finally(() =>
    context.stdin.off('data', collect),
  )
  if (!/[\n\r]/.test(typed.trimEnd())) return Buffer.from(line)
  throw new CommandFailure(
    'USAGE',
    `The value has several lines. Save it in a file, and run: ${ownCommand('secret set')} ${name} < FILE`,
  )
}
