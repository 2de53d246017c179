import { createReadStream } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { type Command, InvalidArgumentError } from 'commander'
import { LIST_BYTES, readNameList, UnclearColumn } from '../../auth/users/name-list.ts'
import { visibleText } from '../../log/visible-text.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import type { ClusterUser, ClusterUsers } from '../client/cluster-users.ts'
import type { CliContext } from '../context.ts'
import type { JsonOption } from '../describe.ts'
import { CommandFailure, EXIT, ExitWith } from '../failure.ts'
import { print, textTable } from '../print.ts'
import { parsePast } from './times.ts'

const DAY_MS = 86_400_000

export interface Selection {
  readonly group?: readonly string[]
  readonly inactiveSince?: Date
  readonly list?: string
  readonly column?: string
}

export function withSelection(command: Command): Command {
  return command
    .option(
      '--group <name>',
      'only the members of this group; repeat it for the members of any of several',
      (text, before?: readonly string[]) => [...(before ?? []), text.replace(/^@(?=.)/, '')],
    )
    .option(
      '--inactive-since <time>',
      'only users without activity since a date, or for a time such as 90d; m means minutes',
      parseCutoff,
    )
    .option('--list <file>', 'only the users in this file: a name on each line, or CSV', oneList)
    .option('--column <title>', 'the column of that file with the users, by its title or number')
}

function parseCutoff(text: string): Date {
  const cutoff = parsePast(text, new Date())
  if (cutoff > new Date())
    throw new InvalidArgumentError('This time is in the future, so it would select everybody.')
  return cutoff
}

function oneList(file: string, before: string | undefined): string {
  if (before !== undefined) throw new InvalidArgumentError('Give one list at a time.')
  return file
}

/** Returns whether flags select the users. Throws a CommandFailure unless there is either a name or such a flag. */
export function isSelection(name: string | undefined, flags: Selection): name is undefined {
  if ((name === undefined) === ((flags.group ?? flags.inactiveSince ?? flags.list) === undefined)) {
    throw new CommandFailure('USAGE', 'Give either a name, or --group, --inactive-since or --list.')
  }
  return name === undefined
}

/** Returns the users who match all flags, and says on standard error how it has understood them. */
export async function selectUsers(
  context: CliContext,
  users: ClusterUsers,
  { group, inactiveSince, list, column }: Selection,
): Promise<readonly ClusterUser[]> {
  const say = (line: string) => context.stderr.write(`${visibleText(line)}\n`)
  const listed = list === undefined ? undefined : await readList(list, column, await users.list())
  if (listed !== undefined) say(listed.summary)
  for (const name of listed?.unknown ?? []) say(`Warning: Atelier knows no user ${name}.`)
  if (inactiveSince !== undefined) {
    say(`Selecting users without activity since ${formatTime(inactiveSince.toISOString())}.`)
    if (Date.now() - inactiveSince.getTime() < DAY_MS)
      say(
        'Warning: That is less than a day ago. The unit m means minutes: for three months, write 90d.',
      )
  }
  const isInactive = ({ lastActiveAt: at }: ClusterUser) =>
    inactiveSince === undefined || at === null || new Date(at ?? Date.now()) < inactiveSince
  const all = await (group === undefined ? users.list() : membersOf(group, users))
  const selected = all.filter((user) => isInactive(user) && listed?.names.has(user.name) !== false)
  const names = new Set(selected.map(({ name }) => name))
  const others = [...(listed?.names ?? [])].filter((name) => !names.has(name))
  if (others.length > 0)
    say(`In the list, but left out by the other options: ${others.join(', ')}.`)
  return selected
}

async function membersOf(
  groups: readonly string[],
  users: ClusterUsers,
): Promise<readonly ClusterUser[]> {
  const byName = new Map<string, ClusterUser>()
  for (const group of groups) {
    const members = await users.list(group)
    if (members.length === 0)
      throw new CommandFailure(
        'FAILED',
        `No user of Atelier is in a group ${group}. Check its spelling.`,
      )
    for (const member of members) byName.set(member.name, member)
  }
  return [...byName.values()]
}

async function readList(file: string, column: string | undefined, known: readonly ClusterUser[]) {
  try {
    const bytes = await buffer(createReadStream(file, { end: LIST_BYTES }))
    return readNameList(bytes, known, column)
  } catch (cause) {
    const how = cause instanceof UnclearColumn ? ' Add --column, or put one name on each line.' : ''
    throw new CommandFailure(
      'FAILED',
      `Cannot read ${file}. ${visibleText((cause as Error).message)}${how}`,
    )
  }
}

/** Returns the real name and the address of a user, as far as they are known. */
export function describePerson({
  realName,
  email,
}: Pick<ClusterUser, 'realName' | 'email'>): string {
  return [realName, email].filter(Boolean).join(', ')
}

/** A change that is made to each selected user. */
interface Change {
  /** The past participle, such as `locked`. */
  readonly done: string
  /** Returns why the change leaves a user out. */
  readonly skips: (user: ClusterUser) => string | undefined
  /** Returns why the change would fail, for the preview. */
  readonly refusal?: (user: ClusterUser) => string | undefined
  /** Makes the change, and returns warnings. */
  readonly apply: (name: string, accessVersion?: string) => Promise<readonly string[]>
}

/** Shows the users, and changes them only with `--yes`. One failure does not stop the others, but causes exit code 1. */
export async function changeUsers(
  context: CliContext,
  options: JsonOption & { readonly yes?: true },
  selected: readonly ClusterUser[],
  { done, apply, skips, refusal }: Change,
): Promise<void> {
  const items = []
  for (const user of selected) {
    const { name, realName, email, access, lastActiveAt, counts } = user
    const reason = skips(user)
    const problem = refusal?.(user)
    const preview = problem ? `would fail: ${problem}` : `would be ${done}`
    let result = reason ? `skipped: ${reason}` : preview
    if (options.yes && !reason) {
      try {
        for (const each of await apply(name, user.accessVersion))
          context.stderr.write(`Warning: ${each}\n`)
        result = done
      } catch (error) {
        if (!(error instanceof CommandFailure) || error.code === 'NOT_RUNNING') throw error
        result = `failed: ${error.message}`
      }
    }
    const running = counts.sessions + counts.jobs
    items.push({ name, realName, email, access, lastActiveAt, running, result })
  }
  const rows = items.map(({ name, access, lastActiveAt: at, running, result, ...person }) =>
    [
      describePerson(person) ? `${name} (${describePerson(person)})` : name,
      access,
      at ? formatTime(at) : '-',
      running,
      result,
    ].map(String),
  )
  const count = items.filter(({ result }) => [done, `would be ${done}`].includes(result)).length
  const table = textTable(['NAME', 'ACCESS', 'LAST ACTIVITY', 'RUNNING', 'RESULT'], rows)
  const advice = count > 0 ? ' Nothing has changed yet: add --yes.' : ''
  const sum = options.yes ? `${done}.` : `would be ${done}.${advice}`
  const text =
    items.length === 0 ? 'No user matches.' : `${table}\n${count} of ${items.length} ${sum}`
  print(context, options, { text, json: { items } })
  if (items.some(({ result }) => result.startsWith('failed'))) throw new ExitWith(EXIT.error)
}
