import { Command, InvalidArgumentError, Option } from 'commander'
import { usageResponse, type UsageJson } from '../../../api/admin/usage-json.ts'
import { MONTH, shownFigures, USAGE_KEYS } from '../../../database/history/usage-report.ts'
import { connect, CONNECT_HELP } from '../../client/connect.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { print, textTable } from '../../print.ts'
import { withUser, type UserOption } from '../../options/user-option.ts'

interface Options extends ConfigOptions, JsonOption, UserOption {
  readonly by: string
  readonly from?: string
  readonly to?: string
  readonly ofUser?: string
  readonly ofGroup?: string
  readonly csv?: boolean
}

const HEADINGS = ['USERS', 'SESSION H', 'JOB H', 'CPU H', 'MEMORY GIB H', 'GPU H', 'BUSY GPU H']

export function usageCommand(context: CliContext): Command {
  return describe(withJson(withUser(withConfig(new Command('usage')))), {
    summary: 'show the usage by user, group or month',
    description:
      "Shows the hours of sessions and jobs, their measured processor time and memory, their requested GPUs, and the measured use of the nodes' GPUs. Months begin and end in UTC. A run counts fully in each group that its user had when it began. The command is for administrators, and for roles with the right usage.",
    examples: [
      ['atelier usage', 'each user in this month'],
      [
        'atelier usage --by group --from 2026-01 --to 2026-06 --csv',
        'half a year, for a spreadsheet',
      ],
      ['atelier usage --by month --of-group genomics', 'the last 12 months of one group'],
    ],
  })
    .addHelpText('after', CONNECT_HELP)
    .addOption(
      new Option('--by <key>', 'what a row stands for').choices(USAGE_KEYS).default('user'),
    )
    .option(
      '--from <month>',
      'the first month (default: --to, or 11 months earlier with --by month)',
      month,
    )
    .option('--to <month>', 'the last month (default: the current one)', month)
    .option('--of-user <name>', 'only this user')
    .option('--of-group <name>', 'only the members of this group')
    .addOption(new Option('--csv', 'print CSV').conflicts('json'))
    .action((options: Options) => showUsage(context, options))
}

async function showUsage(context: CliContext, options: Options): Promise<void> {
  const { by, from, to, ofUser: user, ofGroup: group } = options
  const query = new URLSearchParams()
  for (const [key, value] of Object.entries({ by, from, to, user, group })) {
    if (value !== undefined) query.set(key, value)
  }
  const client = await connect(context, options)
  const path = `/api/v1/usage?${query.toString()}`
  const report = usageResponse.parse(await client.request('GET', path))
  if (report.total.users === 0 && (user ?? group) !== undefined) {
    context.stderr.write(
      `atelier: Warning: No run in these months belongs to ${user ?? `a group ${group}`}. Check the spelling.\n`,
    )
  }
  if (!options.csv) return print(context, options, { json: report, text: usageText(report) })
  // The server writes the file, so that the audit log has the export.
  const csv = client.stream(`${path}&format=csv`, new AbortController().signal)
  for await (const chunk of csv) context.stdout.write(chunk)
}

function usageText({ by, from, to, items, total }: UsageJson): string {
  const figures = shownFigures(total)
  const rows = [...items, { ...total, name: '(total)' }].map((row) => [
    row.name ?? '(no group)',
    String(row.users),
    ...figures.map((figure) => row[figure].toFixed(1)),
  ])
  const period = from === to ? `in ${from}` : `from ${from} to ${to}`
  return `Usage ${period} (UTC):\n${textTable([by.toUpperCase(), ...HEADINGS.slice(0, 1 + figures.length)], rows)}`
}

function month(text: string): string {
  if (MONTH.test(text)) return text
  throw new InvalidArgumentError('Use a month such as 2026-11.')
}
