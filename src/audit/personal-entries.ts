import { isDeepStrictEqual } from 'node:util'
import { namedTable } from '../config/keys.ts'
import type { AuditEntry } from './audit-entry.ts'
import type { AuditAction, Detail } from './audit-event.ts'
import { allEntries, type AuditStore } from './audit-store.ts'
import { type ChainKey, isGenuine, sealErased } from './chain.ts'

/** The actions whose details can name a third user. */
export const NAMING_ACTIONS: readonly AuditAction[] = [
  'app.shared',
  'app.unshared',
  'publication.published',
  'publication.changed',
  'publication.passed',
  'user.locked',
  'user.renamed',
  'user.released',
  'notice.published',
  'notice.changed',
  'notice.removed',
  'node.drained',
  'node.retiring',
  'admin.request',
  'audit.omitted',
  'config.reloaded',
  'sign-in.refusals-omitted',
]
const NAMING_DETAILS = new Set([
  'with',
  'users',
  'user',
  'by',
  'to',
  'dataTo',
  'former',
  'member',
  'owner',
  'actor',
  'after',
])
/** The details of those actions that people type, in which a name may stand among other words. */
const TYPED_DETAILS = new Set(['search', 'text', 'q', 'reason'])
/** For how long after a rename or release nodes may still record what the earlier owner has caused. */
const STRAGGLING_MS = 60_000

/** The entries `after` one number and up to another, in which a user name stands for one person. */
export interface Tenure {
  readonly name: string
  readonly after: number
  readonly through: number
}

/** Finds and changes the entries about a person. Every method throws DATABASE_UNAVAILABLE. */
export interface PersonalEntries extends Pick<AuditStore, 'list'> {
  /** Returns the oldest entries of a tenure that have its name as user or actor, or in any letter case in details of `NAMING_ACTIONS`. */
  naming(tenure: Tenure): Promise<readonly AuditEntry[]>
  /** Replaces user, actor, address, details and key of these entries. */
  erase(entries: readonly AuditEntry[]): Promise<void>
}

/** Returns the name under which a person's data continues after this entry, if the entry frees the person's name. */
function nextName({ action, details }: AuditEntry): Detail | undefined {
  if (action === 'user.released') return details['former'] ?? details['dataTo'] ?? null
  return action === 'user.renamed' && details['keepAccount'] === false ? details['to'] : undefined
}

/** Returns the tenures of the person who has `name` at entry `through`, oldest first. `moves` free names, oldest first. */
export function findTenures(name: string, moves: readonly AuditEntry[], through: number): Tenure[] {
  const earlier = moves.filter(({ number }) => number < through)
  const after = earlier.findLast(({ user }) => user === name)?.number ?? 0
  // An heir gets the data of a release, but is another person.
  const isSamePerson = ({ action }: AuditEntry) => action === 'user.renamed' || name.includes(':')
  const came = earlier.findLast(
    (move) => move.number > after && nextName(move) === name && isSamePerson(move),
  )
  const before = came?.user == null ? [] : findTenures(came.user, moves, came.number)
  return [...before, { name, after, through }]
}

/** Reads the entries about the person who has this name now, in batches with the name that the person had then. */
export async function* entriesAbout(
  store: PersonalEntries,
  user: string,
): AsyncGenerator<{ readonly name: string; readonly entries: readonly AuditEntry[] }> {
  const moves: AuditEntry[] = []
  for (const action of ['user.released', 'user.renamed']) {
    for await (const entry of allEntries(store, { action })) {
      if (nextName(entry) !== undefined) moves.push(entry)
    }
  }
  const inOrder = moves.toSorted((a, b) => a.number - b.number)
  for (const tenure of findTenures(user, inOrder, Number.MAX_SAFE_INTEGER)) {
    for (let after: number | undefined = tenure.after; after !== undefined;) {
      const entries = await store.naming({ ...tenure, after })
      yield { name: tenure.name, entries }
      after = entries.at(-1)?.number
    }
    const move = inOrder.find(({ number }) => number === tenure.through)
    if (move === undefined) continue
    const later = await store.naming({
      ...tenure,
      after: move.number,
      through: Number.MAX_SAFE_INTEGER,
    })
    yield { name: tenure.name, entries: stragglersOf(move, later) }
  }
}

/** Returns the later entries with a freed name that are still about its earlier owner, such as the request that freed it. */
function stragglersOf(
  { user: name, at }: AuditEntry,
  later: readonly AuditEntry[],
): readonly AuditEntry[] {
  const end = later.findIndex((entry) => {
    const delay = Date.parse(entry.at) - Date.parse(at)
    return (
      delay > STRAGGLING_MS || (delay >= 0 && (entry.actor === name || nextName(entry) === name))
    )
  })
  return end < 0 ? later : later.slice(0, end)
}

/**
 * Returns an entry with `pseudonym` in place of `name`. An entry of that user loses its details, and one of that actor
 * its address. An entry that fails its check gets no seal, so that an erasure hides no forgery.
 */
export function erasedEntry(
  entry: AuditEntry,
  { name, pseudonym, key }: { name: string; pseudonym: string; key: ChainKey },
): AuditEntry {
  const hide = <T>(value: T) => (value === name ? pseudonym : value)
  const asWord = new RegExp(`(?<![\\w.-])${RegExp.escape(name)}(?![.-]?\\w)`, 'gi')
  const table = namedTable('limits', name)
  const hideLimits = (key: string) =>
    key.startsWith(`${table}.`) || key.startsWith(`${table} (`)
      ? namedTable('limits', pseudonym) + key.slice(table.length)
      : key
  const kept = Object.entries(entry.user === name ? {} : entry.details).map(([field, value]) => {
    if (TYPED_DETAILS.has(field) && typeof value === 'string')
      return [field, value.replaceAll(asWord, pseudonym)] as const
    if (field === 'changed' && typeof value === 'object' && value)
      return [field, value.map(hideLimits)] as const
    if (!NAMING_DETAILS.has(field)) return [field, value] as const
    return [field, typeof value === 'object' && value ? value.map(hide) : hide(value)] as const
  })
  const erased = {
    ...entry,
    user: hide(entry.user),
    actor: hide(entry.actor),
    address: (entry.actor ?? entry.user) === name ? null : entry.address,
    details: Object.fromEntries(kept),
  }
  if (isDeepStrictEqual(erased, entry)) return entry
  return entry.key === key.fingerprint && !isGenuine(entry, key) ? erased : sealErased(erased, key)
}
