import pg from 'pg'
import { describeError } from './database-errors.ts'
import type { Server } from './servers.ts'

/**
 * The place of a writable server in the history of its data. A primary and its standbys share `system`, and each
 * promotion raises `timeline`.
 */
type Lineage = { readonly system: string; readonly timeline: number }

/** What a server answered. An `outdated` server is writable, but one of its standbys was promoted. */
export interface ServerState {
  readonly server: Server
  readonly role: 'primary' | 'outdated' | 'standby' | 'read-only' | 'away'
  readonly lineage?: Lineage | undefined
  /** Why the server is `away`. */
  readonly error?: unknown
}

/** The highest known timeline of each system. */
export type Timelines = ReadonlyMap<string, number>

/** Asks a server for its role on a new connection. Never throws, and never answers `outdated`. */
export async function fetchServerState(server: Server): Promise<ServerState> {
  const { config } = server
  let client: pg.Client | undefined
  try {
    client = new pg.Client({ ...config, query_timeout: config.connectionTimeoutMillis })
    // The current statement fails too. Without a listener, the event would end the process.
    client.on('error', () => undefined)
    await client.connect()
    const { rows } = await client.query<{ standby: boolean; writable: boolean }>(
      `select pg_catalog.pg_is_in_recovery() as standby,
              not pg_catalog.current_setting('transaction_read_only')::boolean as writable`,
    )
    if (rows[0]?.writable) return { server, role: 'primary', lineage: await lineageOf(client) }
    return { server, role: rows[0]?.standby ? 'standby' : 'read-only' }
  } catch (error) {
    return { server, role: 'away', error }
  } finally {
    // A silent server never confirms the end.
    void client?.end()
  }
}

/** Returns undefined if the server does not offer these functions (0A, 55) or denies them (42), as hosted ones may. */
async function lineageOf(client: pg.Client): Promise<Lineage | undefined> {
  try {
    // The timeline of the last checkpoint would be late after a promotion.
    const { rows } = await client.query<{ system: string; file: string }>(
      `select system_identifier as system, pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()) as file
       from pg_catalog.pg_control_system()`,
    )
    const [row] = rows
    return row && { system: row.system, timeline: Number.parseInt(row.file.slice(0, 8), 16) }
  } catch (error) {
    if (error instanceof pg.DatabaseError && /^(0A|42|55)/.test(error.code ?? '')) return undefined
    throw error
  }
}

/**
 * Marks the primaries that a promotion has replaced, also if the promoted server does not answer now. Changes that
 * nodes wrote there would be lost. Returns the timelines for the next call.
 */
export function markOutdated(
  answers: readonly ServerState[],
  known: Timelines,
): { readonly states: readonly ServerState[]; readonly timelines: Timelines } {
  const timelines = new Map(known)
  const newest = ({ system }: Lineage) => timelines.get(system) ?? 0
  for (const { lineage } of answers) {
    if (lineage && lineage.timeline > newest(lineage))
      timelines.set(lineage.system, lineage.timeline)
  }
  const states = answers.map((state): ServerState => {
    const isOutdated = state.lineage !== undefined && state.lineage.timeline < newest(state.lineage)
    return isOutdated ? { ...state, role: 'outdated' } : state
  })
  return { states, timelines }
}

/** Returns the server to use: the current one while it is a primary, else the first primary. */
export function choosePrimary(
  states: readonly ServerState[],
  current: Server | undefined,
): Server | undefined {
  const primaries = states.filter(({ role }) => role === 'primary').map(({ server }) => server)
  return primaries.find((server) => server === current) ?? primaries[0]
}

const WORDS = {
  primary: 'is the primary',
  outdated: 'is a former primary that still accepts changes',
  standby: 'is a standby',
  'read-only': 'is read-only',
  away: 'fails with',
} as const

/** Lists the servers with their roles, for messages. */
export function describeStates(states: readonly ServerState[]): string {
  const describe = ({ server, role, error }: ServerState) =>
    `${server.name} ${WORDS[role]}${role === 'away' ? ` ${describeError(error)}` : ''}`
  return states.map(describe).join('; ')
}
