import { isDeepStrictEqual } from 'node:util'
import type { Member, MembershipEvents, MemberState } from './membership.ts'
import { metaFromWire, type Update } from './messages.ts'
import type { Timing } from './timing.ts'

const ALIVE = 0
const SUSPECT = 1
const GONE = 2
const LEAVING_SOON = 1

/** Members that a full exchange contacts: active ones, and failed ones. */
const MEMBERS_EACH_TIME = 1
const FAILED_EACH_TIME = 2

/** The members by name. */
export type View = ReadonlyMap<string, Member>

/** A change between two views. */
type Change = {
  [Event in 'join' | 'update' | 'restart' | 'leave' | 'fail']: {
    readonly event: Event
    readonly args: MembershipEvents[Event]
  }
}[keyof Pick<MembershipEvents, 'join' | 'update' | 'restart' | 'leave' | 'fail'>]

/**
 * Converts updates by address to members by name. If several addresses have the same name, an
 * active one wins, then the one that started last. Members that have left are omitted.
 */
export function toView(records: readonly Update[]): View {
  const latest = new Map<string, Update>()
  for (const record of records) {
    const known = latest.get(record.meta.n)
    if (!known || supersedes(record, known)) latest.set(record.meta.n, record)
  }
  return new Map(
    [...latest]
      .filter(([, record]) => !hasLeft(record))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, record]) => [name, memberOf(record)]),
  )
}

/** Converts an update to a member. */
function memberOf(record: Update): Member {
  const { host, meta } = record
  return {
    name: meta.n,
    bootId: meta.b,
    startedAt: meta.t,
    address: host,
    url: meta.u,
    state: stateOf(record),
    meta: metaFromWire(meta),
  }
}

/** True if the member announced that it is gone. */
export function hasLeft({ state, meta }: Update): boolean {
  return state === GONE && meta.g !== undefined && meta.g !== LEAVING_SOON
}

/** Returns the changes between two views, sorted by member name. */
export function changesBetween(before: View, after: View): readonly Change[] {
  const names = [...new Set([...before.keys(), ...after.keys()])].sort()
  return names.flatMap((name) => changeOf(before.get(name), after.get(name)) ?? [])
}

function changeOf(before: Member | undefined, after: Member | undefined): Change | undefined {
  if (!after) {
    // Removing a failed member from memory is not a normal leave.
    return before && before.state !== 'failed' ? { event: 'leave', args: [before] } : undefined
  }
  if (!before || before.state === 'failed') {
    return after.state === 'failed' ? undefined : { event: 'join', args: [after] }
  }
  if (after.state === 'failed') return { event: 'fail', args: [after] }
  if (after.bootId !== before.bootId) return { event: 'restart', args: [after, before] }
  return isDeepStrictEqual(before, after) ? undefined : { event: 'update', args: [after, before] }
}

function supersedes(record: Update, known: Update): boolean {
  const isHere = record.state !== GONE
  if (isHere !== (known.state !== GONE)) return isHere
  if (record.meta.t !== known.meta.t) return record.meta.t > known.meta.t
  return record.host < known.host
}

function stateOf({ state, meta }: Update): MemberState {
  if (state === SUSPECT) return 'suspect'
  if (state !== ALIVE) return 'failed'
  return meta.g === undefined ? 'alive' : 'leaving'
}

/**
 * Chooses the members for the next full exchange: one random member, all seeds that are not
 * members, and a few random failed members. The last two reconnect the parts of a cluster after a
 * network split.
 */
export function syncTargets({
  records,
  seeds,
  local,
  random,
}: {
  records: readonly Update[]
  seeds: readonly string[]
  local: string
  random: () => number
}): readonly string[] {
  const hosts = (chosen: readonly Update[]) => chosen.map(({ host }) => host)
  const here = hosts(records.filter(({ state }) => state !== GONE))
  const failed = hosts(records.filter((record) => record.state === GONE && !hasLeft(record)))
  return [
    ...new Set([
      ...sample(here, MEMBERS_EACH_TIME, random),
      ...seeds.filter((seed) => seed !== local && !here.includes(seed)),
      ...sample(failed, FAILED_EACH_TIME, random),
    ]),
  ]
}

/** Returns up to `count` random items. `random` returns a number in [0, 1). */
function sample<T>(all: readonly T[], count: number, random: () => number): readonly T[] {
  const rest = [...all]
  const chosen: T[] = []
  while (chosen.length < count && rest.length > 0) {
    chosen.push(...rest.splice(Math.floor(random() * rest.length), 1))
  }
  return chosen
}

/**
 * Returns the addresses of members that have been gone long enough to be removed. `goneSince`
 * contains a monotonic time in ms for each address.
 */
export function removable(
  records: readonly Update[],
  goneSince: ReadonlyMap<string, number>,
  now: number,
  { reapFailedAfter, reapLeftAfter }: Pick<Timing, 'reapFailedAfter' | 'reapLeftAfter'>,
): readonly string[] {
  return records
    .filter((record) => {
      const since = record.state === GONE ? goneSince.get(record.host) : undefined
      return (
        since !== undefined && now - since >= (hasLeft(record) ? reapLeftAfter : reapFailedAfter)
      )
    })
    .map(({ host }) => host)
}
