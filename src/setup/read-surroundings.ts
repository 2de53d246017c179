import { lookup } from 'node:dns/promises'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connectDatabase, type Database } from '../database/connect.ts'
import { appliedMigrations } from '../database/migrate.ts'
import { errorMessage, systemCode } from '../errors.ts'
import { createLog } from '../log.ts'
import { clockAhead } from '../nodes/node-checks.ts'
import type { Answers } from './answers.ts'
import { PATHS } from './paths.ts'
import { FIRST_SINCE, type RemoteDatabase, type Server, type Surroundings } from './server.ts'

const USERS = `
  select user_name as name, uid::float8, locked_at is not null as "isLocked" from atelier.users where uid > 0 order by user_name`

const NODES = `
  select name, url, coalesce(lease_until > now() and left_at is null, false) as "isOnline" from atelier.nodes order by name`

/** A database with the authority that its URL names, which a server lacks before it has joined. */
export interface DatabaseAccess {
  readonly url: string
  readonly authority?: string | undefined
}

/** Looks up the names of the site, and reads the database of this server and the given one. */
export async function readSurroundings(
  server: Server,
  { site, apps }: Answers,
  access: DatabaseAccess | undefined,
): Promise<Surroundings> {
  const isInDns = (name: string) =>
    lookup(name).then(
      () => true,
      () => false,
    )
  const [isSiteInDns, areAppsInDns, ownDatabase, database] = await Promise.all([
    isInDns(site),
    apps !== undefined && isInDns(`any-app.${apps.domain}`),
    readOwnDatabase(server),
    access && readDatabase(access).catch((error: unknown) => ({ problem: findCause(error) })),
  ])
  return { isSiteInDns, areAppsInDns, ownDatabase, database, now: Date.now() }
}

/** Returns the URL with which this server's node reaches its database. */
export function findOwnUrl(server: Server): string | undefined {
  return server.read(PATHS.databaseUrl)?.toString().trim()
}

/** Returns undefined if this server has no database yet, or if it does not answer. */
export async function readOwnDatabase(server: Server): Promise<RemoteDatabase | undefined> {
  const url = findOwnUrl(server)
  return url === undefined ? undefined : readDatabase({ url }).catch(() => undefined)
}

export function findCause(error: unknown): string {
  const cause =
    error instanceof Error && systemCode(error) === 'DATABASE_UNAVAILABLE' && error.cause
  return errorMessage(cause || error)
}

export async function withDatabase<T>(
  { url, authority }: DatabaseAccess,
  use: (database: Database) => Promise<T>,
): Promise<T> {
  const log = createLog('silent', 'setup')
  const open = async (source: string) => {
    const database = await connectDatabase({ source, applicationName: 'atelier setup', log })
    return use(database).finally(() => database.close())
  }
  if (authority === undefined) return open(url)
  const folder = await mkdtemp(join(tmpdir(), 'atelier-setup-'))
  try {
    await writeFile(join(folder, 'authority.pem'), authority)
    return await open(url.replace(PATHS.clusterTls, folder))
  } finally {
    await rm(folder, { recursive: true })
  }
}

export function readDatabase(access: DatabaseAccess): Promise<RemoteDatabase> {
  return withDatabase(access, async (database) => {
    const askedAt = Date.now()
    const [row] = await database.query<{ now: Date; since: string | null }>(
      'select clock_timestamp() as now, current_setting($1, true) as since',
      [FIRST_SINCE],
    )
    const clockAheadMs = clockAhead(row?.now ?? new Date(), { askedAt, answeredAt: Date.now() })
    const hasData = (await appliedMigrations(database)).length > 0
    return {
      hasData,
      clockAheadMs,
      users: hasData ? await database.query<RemoteDatabase['users'][number]>(USERS) : [],
      nodes: hasData ? await database.query<RemoteDatabase['nodes'][number]>(NODES) : [],
      firstSince: Number(row?.since ?? 0),
    }
  })
}
