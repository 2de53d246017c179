import { createReadStream } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import type { Command } from 'commander'
import { LIST_BYTES, readNameList } from '../../auth/users/name-list.ts'
import { visibleText } from '../../log/visible-text.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import type { ClusterUser, ClusterUsers } from '../client/cluster-users.ts'
import type { CliContext } from '../context.ts'
import type { JsonOption } from '../describe.ts'
import { CommandFailure, EXIT, ExitWith } from '../failure.ts'
import { print, textTable } from '../print.ts'
import { parsePast } from './times.ts'

export interface Selection {
  readonly group?: string
  readonly inactiveSince?: Date
  readonly list?: string
}

export function withSelection(command: Command): Command {
  return command
    .option('--group <name>', 'only the members of this group')
    .option(
      '--inactive-since <time>',
      'only users without activity since a date, or for a time such as 90d',
      (text) => parsePast(text, new Date()),
    )
    .option('--list <file>', 'only the users in this file: a name on each line, or CSV')
}

/** Returns whether flags select the users. Throws a CommandFailure unless there is either a name or such a flag. */
export function isSelection(name: string | undefined, flags: Selection): name is undefined {
  if ((name === undefined) === ((flags.group ?? flags.inactiveSince ?? flags.list) === undefined)) {
    throw new CommandFailure('USAGE', 'Give either a name, or --group, --inactive-since or --list.')
  }
  return name === undefined
}

/** Returns the users who match all flags, and warns of names in the list that Atelier does not know. */
export async function selectUsers(
  context: CliContext,
  users: ClusterUsers,
  { group, inactiveSince, list }: Selection,
): Promise<readonly ClusterUser[]> {
  const listed = list === undefined ? undefined : await readList(list, await users.list())
  for (const name of listed?.unknown ?? []) {
    context.stderr.write(`Warning: Atelier knows no user ${visibleText(name)}.\n`)
  }
  const isInactive = ({ lastActiveAt: at }: ClusterUser) =>
    inactiveSince === undefined || at === null || new Date(at ?? Date.now()) < inactiveSince
  const all = await users.list(group)
  return all.filter((user) => isInactive(user) && listed?.names.has(user.name) !== false)
}

async function readList(file: string, known: readonly ClusterUser[]) {
  try {
    const bytes = await buffer(createReadStream(file, { end: LIST_BYTES }))
    return readNameList(
      bytes,
      known.map(({ name }) => name),
    )
  } catch (cause) {
    throw new CommandFailure('FAILED', `Cannot read ${file}. ${(cause as Error).message}`)
  }
}

/** A change that is made to each selected user. */
interface Change {
  /** The past participle, such as `locked`. */
  readonly done: string
  /** Returns true for a user with access whom the change leaves out. It always leaves out administrators. */
  readonly spares?: (user: ClusterUser) => boolean
  /** Makes the change, and returns warnings. */
  readonly apply: (name: string) => Promise<readonly string[]>
}

/** Shows the users, and changes them only with `--yes`. One failure does not stop the others, but causes exit code 1. */
export async function changeUsers(
  context: CliContext,
  options: JsonOption & { readonly yes?: true },
  selected: readonly ClusterUser[],
  { done, apply, spares }: Change,
): Promise<void> {
  const items = []
  for (const user of selected) {
    const { name, role, access, lastActiveAt, counts } = user
    const isSpared = role === 'administrator' || spares?.(user)
    let result = isSpared ? `skipped: ${role} with access` : `would be ${done}`
    if (options.yes && !isSpared) {
      try {
        for (const each of await apply(name)) context.stderr.write(`Warning: ${each}\n`)
        result = done
      } catch (error) {
        if (!(error instanceof CommandFailure) || error.code === 'NOT_RUNNING') throw error
        result = `failed: ${error.message}`
      }
    }
    items.push({ name, access, lastActiveAt, running: counts.sessions + counts.jobs, result })
  }
  const rows = items.map(({ name, access, lastActiveAt: at, running, result }) =>
    [name, access, at ? formatTime(at) : '-', running, result].map(String),
  )
  const count = items.filter(({ result }) => [done, `would be ${done}`].includes(result)).length
  const table = textTable(['NAME', 'ACCESS', 'LAST ACTIVITY', 'RUNNING', 'RESULT'], rows)
  const sum = options.yes ? `${done}.` : `would be ${done}. Nothing has changed yet: add --yes.`
  const text =
    items.length === 0 ? 'No user matches.' : `${table}\n${count} of ${items.length} ${sum}`
  print(context, options, { text, json: { items } })
  if (items.some(({ result }) => result.startsWith('failed'))) throw new ExitWith(EXIT.error)
}
