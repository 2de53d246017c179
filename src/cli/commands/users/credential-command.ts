import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { Command } from 'commander'
import { execa } from 'execa'
import type { CredentialJson } from '../../../api/credentials/credentials.ts'
import { sourceOf } from '../../../config/tables/credentials-table.ts'
import { DOCUMENTS, issuerOf, trustPolicy } from '../../../credentials/issuer/issuer.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { apiCommand } from '../../api-command.ts'
import { connect, connectAsAdministrator } from '../../client/connect.ts'
import { type ConfigOptions, withConfig } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption, withJson } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { print, textTable } from '../../print.ts'
import { parseDuration } from '../../options/times.ts'
import type { UserOption } from '../../options/user-option.ts'

const NAME = ['<name>', 'the name of the credential'] as const

export function credentialCommand(context: CliContext): Command {
  return describe(new Command('credential'), {
    summary: 'reach other services without secrets in your home',
    description:
      'The tokens and tickets that sessions and jobs get for object stores, Git servers and databases.',
    examples: [['atelier credential list', 'shows your credentials']],
    subcommands: [...forUsers(context), ...forAdministrators(context)],
  })
}

function forUsers(context: CliContext): readonly Command[] {
  const list = apiCommand('list', {
    summary: 'show your credentials',
    description: 'Shows your credentials and their state. Connect services on the page Settings.',
    examples: [['atelier credential list', 'as a table']],
  }).action(async (options: ConfigOptions & JsonOption & UserOption) => {
    const client = await connect(context, options)
    const json = (await client.request('GET', '/api/v1/credentials')) as {
      items: CredentialJson[]
    }
    const rows = json.items.map(({ name, kind, state, endsAt, service }) => {
      return [name, kind, state, endsAt ? formatTime(endsAt) : '-', service ?? '-']
    })
    print(context, options, {
      text: textTable(['NAME', 'KIND', 'STATE', 'ENDS', 'FOR'], rows),
      json,
    })
  })

  const token = describe(new Command('token'), {
    summary: 'print a fresh token',
    description: 'Prints a fresh token for another tool. It works inside a session.',
    examples: [['atelier credential token github', 'for the variable GH_TOKEN']],
  })
    .argument(...NAME)
    .action(async (name: string) => {
      const folder = context.environment['ATELIER_CREDENTIAL_DIR']
      if (!folder) {
        throw new CommandFailure(
          'ENVIRONMENT',
          'This shell has no credentials. Use a session that began after you got them.',
        )
      }
      const got = await execa('sh', [join(folder, '.get'), encodeURIComponent(name)], {
        reject: false,
      })
      if (got.failed) throw new CommandFailure('FAILED', got.stderr.replace(/^atelier: /, ''))
      context.stdout.write(`${got.stdout}\n`)
    })
  return [list, token]
}

function forAdministrators(context: CliContext): readonly Command[] {
  const policy = describe(withConfig(new Command('policy')), {
    summary: 'print the trust policy for a credential',
    description: 'Prints the JSON with which the other service accepts the tokens of a credential.',
    examples: [['atelier credential policy lake', 'for the role in AWS']],
  })
    .argument(...NAME)
    .option('--subject <id>', 'for Azure: the token subject from "atelier user show"')
    .action((name: string, options: ConfigOptions & { subject?: string }) => {
      const config = readConfig(context, options)
      const found = Object.entries(config.credentials).find(([each]) => each === name)
      if (found === undefined || sourceOf(found[1]) !== 'issuer') {
        throw new CommandFailure(
          'FAILED',
          `There is no table credentials.${name} whose tokens Atelier signs.`,
        )
      }
      context.stdout.write(
        `${JSON.stringify(trustPolicy(issuerOf(config), found, options.subject), null, 2)}\n`,
      )
    })

  const documents = describe(withConfig(new Command('documents')), {
    summary: "export the issuer's public documents",
    description:
      'Writes the two public documents, for a web server at issuer.url that the cloud can reach.',
    examples: [['atelier credential documents /tmp/issuer', 'then upload that folder']],
  })
    .argument('<folder>', 'where to write them')
    .action(async (folder: string, options: ConfigOptions) => {
      const client = await connectAsAdministrator(context, options)
      for (const path of Object.values(DOCUMENTS)) {
        const [file, json] = [
          join(folder, path),
          await client.request('GET', `/credentials${path}`),
        ]
        await mkdir(dirname(file), { recursive: true })
        await writeFile(file, JSON.stringify(json))
        context.stdout.write(`${file}\n`)
      }
    })

  const rotate = describe(withJson(withConfig(new Command('rotate-key'))), {
    summary: 'replace the key that signs tokens',
    description: 'Publishes a new key, which begins to sign a day later. No request fails.',
    examples: [['atelier credential rotate-key --now', 'after a leak; all tokens become invalid']],
  })
    .option('--after <duration>', 'when the new key begins to sign, such as 2h', parseDuration)
    .option('--now', 'sign with the new key at once, and withdraw all others')
    .action(async (options: ConfigOptions & JsonOption & { after?: number; now?: true }) => {
      const afterSeconds = options.now
        ? 0
        : Math.ceil((options.after ?? parseDuration('1d')) / 1000)
      const client = await connectAsAdministrator(context, options)
      const json = await client.request('POST', '/api/v1/credentials/signing-keys', {
        afterSeconds,
      })
      const from = formatTime((json as { signsFrom: string }).signsFrom)
      const text = `The new key signs from ${from}. If you have exported the documents, export them again.`
      print(context, options, { text, json })
    })
  return [policy, documents, rotate]
}
