import { Command, InvalidArgumentError, Option } from 'commander'
import type { Anchor } from '../../../audit/audit-entry.ts'
import { ACTION_FILTERS } from '../../../audit/audit-event.ts'
import { withConfig } from '../../options/config-options.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type Teaching } from '../../describe.ts'
import { parsePast } from '../../options/times.ts'

const ACCESS = 'It reads the database directly, so it also works while no node runs.'

/** `atelier audit`: reads and checks the audit log. */
export function auditCommand(context: CliContext): Command {
  const actions = () => import('../../audit-actions.ts')
  const leaf = (name: string, teaching: Teaching) =>
    describe(withConfig(new Command(name)), teaching)

  const list = withFilter(
    withJson(
      leaf('list', {
        summary: 'show the latest entries of the audit log',
        description: `Shows the latest entries that match all options, oldest first. ${ACCESS}`,
        examples: [
          ['atelier audit list', 'the last 50 entries'],
          [
            'atelier audit list --user alice --action file --from 7d',
            'downloads and uploads of one user',
          ],
        ],
      }),
    ),
  )
    .option('--limit <count>', 'the maximum number of entries', wholeNumber(1, 10_000), 50)
    .action(async (options) => (await actions()).listAudit(context, options))

  const exportAll = withFilter(
    leaf('export', {
      summary: 'print the audit log as JSON lines or CSV',
      description: `Prints all entries that match all options, oldest first. ${ACCESS}`,
      examples: [
        ['atelier audit export', 'all entries with all fields, one per line'],
        [
          'atelier audit export --format csv --from 2026-01-01 --to 2026-02-01',
          'one month, for a spreadsheet',
        ],
      ],
    }),
  )
    .addOption(
      new Option('--format <format>', 'the format').choices(['jsonl', 'csv']).default('jsonl'),
    )
    .action(async (options) => (await actions()).exportAudit(context, options))

  const verify = withJson(
    leaf('verify', {
      summary: 'check that the audit log is complete and unchanged',
      description: `Checks the hash of every entry with the cluster key, and names the entries that were changed, inserted, moved or removed. Its exit code is 1 if it finds any. ${ACCESS}`,
      examples: [
        ['atelier audit verify', 'checks all entries, and prints the anchor of the last one'],
        ['atelier audit verify --after 5200', 'leaves out a fault that is explained'],
      ],
    }),
  )
    .option(
      '--anchor <number:hash>',
      'an entry that must exist, from an earlier check or a node’s log',
      anchorOf,
    )
    .option('--after <number>', 'check only the entries after this one', wholeNumber(0, 1e15))
    .option(
      '--key-file <file>',
      'an earlier cluster key, for the entries of its time; repeatable',
      (file: string, before: readonly string[] | undefined) => [...(before ?? []), file],
    )
    .action(async (options) => (await actions()).verifyAudit(context, options))

  return describe(new Command('audit'), {
    summary: 'read and check the audit log',
    description:
      'The audit log records sign-ins, tokens, sessions, jobs, sharing, file transfers and what administrators do.',
    examples: [['atelier audit list', 'shows the latest entries']],
    subcommands: [list, exportAll, verify],
  })
}

function withFilter(command: Command): Command {
  const past = (text: string) => parsePast(text, new Date())
  return command
    .option('--user <name>', 'only entries with this user or actor')
    .option(
      '--action <action>',
      'an action such as sign-in.refused, or the part before its dot',
      actionOf,
    )
    .option('--search <text>', 'text in the address, node or details')
    .option(
      '--from <time>',
      'only entries since then: 2026-11-24, 2026-11-24T18:00, or 4h ago as 4h',
      past,
    )
    .option('--to <time>', 'only entries before then', past)
}

function actionOf(text: string): string {
  if (ACTION_FILTERS.includes(text)) return text
  throw new InvalidArgumentError(`Use one of ${ACTION_FILTERS.join(', ')}.`)
}

function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text)
    throw new InvalidArgumentError(`Use a whole number from ${least} to ${most}.`)
  }
}

function anchorOf(text: string): Anchor {
  const [, number, hash] = /^([1-9]\d{0,14}):([0-9a-f]{64})$/.exec(text) ?? []
  if (hash !== undefined) return { number: Number(number), hash }
  throw new InvalidArgumentError(
    'Use the number of an entry, a colon, and its hash of 64 characters.',
  )
}
