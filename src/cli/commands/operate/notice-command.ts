import { Command, Option } from 'commander'
import { formatTime } from '../../../system/formats/format-time.ts'
import { SEVERITIES } from '../../../notices/notice.ts'
import { apiCommand } from '../../api-command.ts'
import { ClusterNotices, type ClusterNotice } from '../../client/cluster-notices.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { connect } from '../../client/connect.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption, type Teaching } from '../../describe.ts'
import { parseMoment } from '../../options/times.ts'
import { print, textTable } from '../../print.ts'
import { withUser, type UserOption } from '../../options/user-option.ts'

type Options = ConfigOptions & JsonOption & UserOption

interface CreateOptions {
  readonly severity: string
  readonly from?: Date
  readonly until?: Date
  readonly dismissible: boolean
}

/** `atelier notice`: notices that all users see above every page. */
export function noticeCommand(context: CliContext): Command {
  const leaf = (name: string, teaching: Teaching) =>
    apiCommand(name, teaching, (command) => withUser(withConfig(command)))
  const moment = (text: string) => parseMoment(text, new Date())

  const create = leaf('create', {
    summary: 'show a notice to all users',
    description:
      'Shows a notice above every page to all signed-in users, at once also on open pages. The notice is plain text. Users can dismiss it unless you use --no-dismissible.',
    examples: [
      ['atelier notice create "R 4.6 is installed."', 'stays until you delete it'],
      [
        'atelier notice create "Restart at 18:00." --severity critical --until 18:30 --no-dismissible',
        'stays until 18:30, and users cannot dismiss it',
      ],
    ],
  })
    .argument('<text>', 'the text of the notice')
    .addOption(
      new Option('--severity <severity>', 'the severity').choices(SEVERITIES).default('info'),
    )
    .option(
      '--from <time>',
      'when the notice appears: 18:00 or 2026-11-24T18:00 (default: now)',
      moment,
    )
    .option('--until <time>', 'when the notice disappears (default: never)', moment)
    .option('--no-dismissible', 'users cannot dismiss the notice')
    .action((text: string, options: Options & CreateOptions) =>
      createNotice(context, text, options),
    )

  const list = leaf('list', {
    summary: 'show all notices',
    description: 'Shows all notices, including future and expired ones.',
    examples: [
      ['atelier notice list', 'as a table'],
      ['atelier notice list --json', 'with all fields of the API'],
    ],
  }).action((options: Options) => listNotices(context, options))

  const remove = leaf('delete', {
    summary: 'delete a notice',
    description: 'Deletes a notice. It disappears at once, also from open pages.',
    examples: [['atelier notice delete k3x9zk3qm2v8', 'with the id from "atelier notice list"']],
  })
    .argument('<id>', 'the id of the notice')
    .action((id: string, options: Options) => deleteNotice(context, id, options))

  return describe(new Command('notice'), {
    summary: 'show notices to all users',
    description: 'Notices from administrators, which all signed-in users see above every page.',
    examples: [['atelier notice create "Maintenance on Friday."', 'shows a notice to all users']],
    subcommands: [create, list, remove],
  })
}

async function createNotice(
  context: CliContext,
  text: string,
  options: Options & CreateOptions,
): Promise<void> {
  const { severity, from, until, dismissible } = options
  const notice = await (
    await clusterNotices(context, options)
  ).create({
    text,
    severity,
    dismissible,
    from: from?.toISOString() ?? null,
    until: until?.toISOString() ?? null,
  })
  print(context, options, { text: `${notice.id}  ${timesOf(notice)}`, json: notice })
}

async function listNotices(context: CliContext, options: Options): Promise<void> {
  const items = await (await clusterNotices(context, options)).list()
  const rows = items.map((notice) => [
    notice.id,
    notice.severity,
    timesOf(notice),
    notice.text.replaceAll(/\s+/g, ' '),
  ])
  const headings = ['ID', 'SEVERITY', 'SHOWN', 'TEXT']
  print(context, options, { text: textTable(headings, rows), json: { items } })
}

async function deleteNotice(context: CliContext, id: string, options: Options): Promise<void> {
  await (await clusterNotices(context, options)).remove(id)
  print(context, options, { text: `${id}  deleted`, json: { id, deleted: true } })
}

function timesOf({ from, until }: ClusterNotice): string {
  const start = formatTime(from)
  return until === null ? `from ${start}` : `${start} to ${formatTime(until)}`
}

async function clusterNotices(context: CliContext, options: Options): Promise<ClusterNotices> {
  return new ClusterNotices({ client: await connect(context, options) })
}
