import type { UserJson } from '../../api/users/user-json.ts'
import { readNameList, UnclearColumn } from '../../auth/users/name-list.ts'
import { readSort, sortedBy, sortWord, type Sort } from '../list/sort.ts'

const DAY_MS = 86_400_000

/** What the columns sort by. */
const VALUES = {
  name: (user) => user.name,
  state: (user) => `${user.access} ${user.role}`,
  uid: (user) => user.uid,
  signedIn: (user) => user.signedInAt,
  active: (user) => user.lastActiveAt,
  sessions: (user) => user.counts.sessions,
  jobs: (user) => user.counts.jobs,
  tokens: (user) => user.counts.tokens,
  schedules: (user) => user.counts.schedules,
} as const satisfies Record<string, (user: UserJson) => string | number | null>

export type UserColumn = keyof typeof VALUES

/** One choice of a filter. `now` is in ms. */
interface Choice {
  readonly value: string
  readonly label: string
  readonly has: (user: UserJson, now: number) => boolean
}

export const ACCESS_CHOICES: readonly Choice[] = [
  { value: '', label: 'Any access', has: () => true },
  { value: 'admitted', label: 'With access', has: ({ access }) => access === 'admitted' },
  { value: 'administrators', label: 'Administrators', has: ({ role }) => role === 'administrator' },
  { value: 'readers', label: 'Only reading', has: ({ access }) => access === 'reader' },
  { value: 'locked', label: 'Locked', has: ({ access }) => access === 'locked' },
  {
    value: 'none',
    label: 'Without access',
    has: ({ access }) => !['admitted', 'reader', 'unknown'].includes(access),
  },
]

export const ACTIVITY_CHOICES: readonly Choice[] = [
  { value: '', label: 'Any activity', has: () => true },
  {
    value: 'running',
    label: 'With sessions or jobs',
    has: ({ counts }) => counts.sessions + counts.jobs > 0,
  },
  {
    value: 'week',
    label: 'Active in 7 days',
    has: (user, now) => isActiveSince(user, now - 7 * DAY_MS),
  },
  ...[30, 90, 180, 365].map((days): Choice => ({
    value: `inactive-${days}`,
    label: `Inactive for ${days} days`,
    has: (user, now) => !isActiveSince(user, now - days * DAY_MS),
  })),
]

/** Which users the page shows, and in which order. The server searches for `text` and `group`. */
export interface UserFilter {
  readonly text: string
  readonly group: string
  readonly access: string
  readonly activity: string
  readonly sort: Sort<UserColumn>
}

/** Reads a filter from the query of an address, and ignores invalid values. */
export function parseUserFilter(query: string): UserFilter {
  const values = new URLSearchParams(query)
  const columns = Object.keys(VALUES) as UserColumn[]
  return {
    text: values.get('text') ?? '',
    group: values.get('group') ?? '',
    access: chosen(ACCESS_CHOICES, values.get('access'))?.value ?? '',
    activity: chosen(ACTIVITY_CHOICES, values.get('activity'))?.value ?? '',
    sort: readSort(values.get('sort'), columns) ?? { by: 'name', descending: false },
  }
}

/** Writes a filter as the query of an address, without its defaults. */
export function userQuery({ sort, ...filter }: UserFilter): string {
  const word = sortWord(sort)
  const entries = Object.entries({ ...filter, sort: word === 'name' ? '' : word })
  return new URLSearchParams(entries.filter(([, value]) => value !== '')).toString()
}

/** Returns the users with the access and the activity of the filter, in its order. */
export function shownUsers(
  users: readonly UserJson[],
  { access, activity, sort }: UserFilter,
  now: number,
): readonly UserJson[] {
  const choices = [chosen(ACCESS_CHOICES, access), chosen(ACTIVITY_CHOICES, activity)]
  const matching = users.filter((user) => choices.every((choice) => choice?.has(user, now)))
  return sortedBy(matching, VALUES[sort.by], sort.descending)
}

export interface ListFile {
  readonly name: string
  readonly bytes: Uint8Array
  /** The column that the user has chosen. */
  readonly column?: string
}

/** Returns the users that a file names, a note about the file, and its `columns` if the user must choose one. */
export function listedUsers(
  users: readonly UserJson[],
  file: ListFile,
): {
  readonly users: readonly UserJson[]
  readonly note: string
  readonly columns?: readonly string[]
} {
  try {
    const { names, unknown, summary } = readNameList(file.bytes, users, file.column)
    const others = `${unknown.slice(0, 10).join(', ')}${unknown.length > 10 ? ', …' : ''}`
    const rest = unknown.length > 0 ? ` Not found: ${others}` : ''
    const note = `${file.name}: ${summary}${rest}`
    return { users: users.filter(({ name }) => names.has(name)), note }
  } catch (error) {
    if (error instanceof UnclearColumn)
      return {
        users: [],
        note: `${file.name}: Choose the column with the users.`,
        columns: error.columns,
      }
    return { users: [], note: `${file.name}: ${(error as Error).message}` }
  }
}

function chosen(choices: readonly Choice[], wanted: string | null): Choice | undefined {
  return choices.find(({ value }) => value === wanted)
}

function isActiveSince({ lastActiveAt }: UserJson, since: number): boolean {
  return lastActiveAt !== null && Date.parse(lastActiveAt) >= since
}
