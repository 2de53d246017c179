import { setTimeout as delay } from 'node:timers/promises'
import { systemCode } from '../errors.ts'
import type { NodeRow, NodeStore } from './cluster-node.ts'
import { isTooOld, tooOldError } from './node-checks.ts'

/** The SQLSTATEs for a missing schema and table. */
const EMPTY_DATABASE = new Set(['3F000', '42P01'])
const POLL_INTERVAL_MS = 500

/** For how many ms a node must be silent, even if its lease has expired. After an outage of the database, all leases have. */
const MIN_SILENCE_MS = 10_000

interface TooOldNodesDeps {
  readonly own: Pick<NodeRow, 'name' | 'installation'>
  readonly store: Pick<NodeStore, 'all'>
  /** Called once, with the nodes that may still run and the longest time to wait in ms. */
  readonly onWait: (names: readonly string[], atMostMs: number) => void
  readonly signal: AbortSignal
}

/**
 * Throws a JoinError if a node runs that is too old for this one. It only reads, so call it before the migrations.
 * The row of a killed node looks like that of a running one, so it waits until that lease is renewed or has expired.
 */
export async function refuseTooOldNodes(deps: TooOldNodesDeps): Promise<void> {
  const first = await readSuspects(deps)
  const startedAt = first[0]?.now.getTime()
  if (startedAt === undefined) return
  const leasesLeft = first.map(({ leaseUntil }) => leaseUntil.getTime() - startedAt)
  deps.onWait(
    first.map(({ name }) => name),
    Math.max(MIN_SILENCE_MS, ...leasesLeft),
  )
  const renewals = new Map(first.map(({ name, renewedAt }) => [name, renewedAt.getTime()]))
  const hasRenewed = ({ name, renewedAt }: NodeRow) => renewedAt.getTime() !== renewals.get(name)
  const isGone = ({ leased, now }: NodeRow) =>
    !leased && now.getTime() - startedAt >= MIN_SILENCE_MS
  for (;;) {
    await delay(POLL_INTERVAL_MS, undefined, { signal: deps.signal })
    const suspects = await readSuspects(deps)
    if (suspects.some(hasRenewed)) throw tooOldError(suspects.filter(({ leased }) => leased))
    if (suspects.every(isGone)) return
  }
}

/** Returns the other nodes that are too old, unless they have shut down or are marked as lost. */
async function readSuspects({ own, store }: TooOldNodesDeps): Promise<readonly NodeRow[]> {
  const rows = await store.all().catch((error: unknown) => {
    if (EMPTY_DATABASE.has(systemCode(error) ?? '')) return []
    throw error
  })
  return rows.filter((row) => {
    const isOwn = row.name === own.name && row.installation === own.installation
    return isTooOld(row) && !isOwn && row.leftAt === null && row.lostAt === null
  })
}
