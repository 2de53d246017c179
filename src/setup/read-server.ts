import { spawnSync } from 'node:child_process'
import { lookup } from 'node:dns/promises'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { availableParallelism, hostname, networkInterfaces, totalmem } from 'node:os'
import { constrainedMemory } from 'node:process'
import { connectDatabase } from '../database/connect.ts'
import { appliedMigrations } from '../database/migrate.ts'
import { PostgresNodeStore } from '../database/stores/nodes/node-store.ts'
import { PostgresUserStore } from '../database/stores/users/user-store.ts'
import { errorMessage, systemCode } from '../errors.ts'
import { createLog } from '../log.ts'
import { clockAhead } from '../nodes/node-checks.ts'
import { parsePasswd } from '../system/accounts/accounts.ts'
import { isWritable } from '../system/files/file-access.ts'
import type { PackageManager } from '../system/package-manager.ts'
import { enforcesQuotas } from '../system/linux/disk-quota.ts'
import type { LocalPostgres, RemoteDatabase, Server, Surroundings } from './server.ts'

const MAX_OUTPUT_BYTES = 64 * 2 ** 20

const POSTGRES_STATE = `select current_setting('server_version_num')::int / 10000,
  current_setting('port'), current_setting('listen_addresses'),
  exists (select from pg_roles where rolname = 'atelier'),
  exists (select from pg_database where datname = 'atelier')`

/** Returns a view of this server. Each call reads the current state, and changes nothing. */
export function thisServer(packageManager: PackageManager, environment: NodeJS.ProcessEnv): Server {
  const run = (program: string, ...args: readonly string[]) =>
    spawnSync(program, args, {
      env: environment,
      cwd: '/',
      encoding: 'utf8',
      maxBuffer: MAX_OUTPUT_BYTES,
    })
  const output = (program: string, ...args: readonly string[]) => {
    const { status, stdout } = run(program, ...args)
    return status === 0 ? stdout.trim() : undefined
  }
  return {
    packageManager,
    hostname: hostname(),
    addresses: Object.values(networkInterfaces())
      .flatMap((addresses) => addresses ?? [])
      .filter(({ family }) => family === 'IPv4')
      .map(({ address }) => address),
    memoryMib: Math.floor(Math.min(totalmem(), constrainedMemory() || Infinity) / 2 ** 20),
    processors: availableParallelism(),
    read: (path) => unlessMissing(() => readFileSync(path)),
    stat(path) {
      const stats = unlessMissing(() => statSync(path))
      if (stats === undefined) return undefined
      return { uid: stats.uid, gid: stats.gid, mode: stats.mode & 0o777, isFile: stats.isFile() }
    },
    list: (path) => unlessMissing(() => readdirSync(path)) ?? [],
    canWrite: isWritable,
    hasQuotas: enforcesQuotas,
    account: (key) => parsePasswd(output('getent', 'passwd', '--', `${key}`) ?? ''),
    group(key) {
      const [name, , gid] = output('getent', 'group', '--', `${key}`)?.split(':') ?? []
      return name === undefined ? undefined : { name, gid: Number(gid) }
    },
    groupsOf: (name) => output('id', '--groups', '--name', '--zero', '--', name)?.split('\0') ?? [],
    isInstalled: (name) =>
      packageManager === 'dnf'
        ? output('rpm', '--query', name) !== undefined
        : output('dpkg-query', '--show', '--showformat=${db:Status-Status}', name) === 'installed',
    listener(port, protocol) {
      const hexPort = port.toString(16).toUpperCase().padStart(4, '0')
      // The states 0A and 07 are those of a listening and of an unconnected socket.
      const line = new RegExp(`^ *\\d+: \\w+:${hexPort} \\S+ ${protocol ? '07' : '0A'} `, 'm')
      const tables = ['', '6'].map((family) => `/proc/net/${protocol ?? 'tcp'}${family}`)
      if (!tables.some((table) => line.test(this.read(table)?.toString() ?? ''))) return undefined
      const sockets = output('ss', protocol ? '-Hulnp' : '-Htlnp', `sport = :${port}`)
      return /\(\("([^"]+)"/.exec(sockets ?? '')?.[1] ?? 'another program'
    },
    nginx() {
      const { error, status, stdout, stderr } = run('nginx', '-T')
      if (error !== undefined) return undefined
      return { isValid: status === 0, output: status === 0 ? stdout : stderr.trim() }
    },
    postgres: () =>
      parsePostgres(output('runuser', '-u', 'postgres', '--', 'psql', '-XAtc', POSTGRES_STATE)),
  }
}

function unlessMissing<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(systemCode(error) ?? '')) return undefined
    throw error
  }
}

function parsePostgres(row: string | undefined): LocalPostgres | undefined {
  if (row === undefined) return undefined
  const [version, port, addresses = '', hasRole, hasDatabase] = row.split('|')
  return {
    version: Number(version),
    port: Number(port),
    listenAddresses: addresses.split(/[\s,]+/).filter((address) => address !== ''),
    hasRole: hasRole === 't',
    hasDatabase: hasDatabase === 't',
  }
}

/** Looks up the name of the site, and reads the database at `databaseUrl` if there is one. */
export async function readSurroundings(
  site: string,
  databaseUrl: string | undefined,
): Promise<Surroundings> {
  const isSiteInDns = await lookup(site).then(
    () => true,
    () => false,
  )
  const database =
    databaseUrl === undefined
      ? undefined
      : await readDatabase(databaseUrl).catch((error: unknown) => ({ problem: findCause(error) }))
  return { isSiteInDns, database, now: Date.now() }
}

function findCause(error: unknown): string {
  const cause =
    error instanceof Error && systemCode(error) === 'DATABASE_UNAVAILABLE' && error.cause
  return errorMessage(cause || error)
}

async function readDatabase(source: string): Promise<RemoteDatabase> {
  const log = createLog('silent', 'setup')
  const database = await connectDatabase({ source, applicationName: 'atelier setup', log })
  try {
    const askedAt = Date.now()
    const [row] = await database.query<{ now: Date }>('select clock_timestamp() as now')
    const clockAheadMs = clockAhead(row?.now ?? new Date(), { askedAt, answeredAt: Date.now() })
    const hasData = (await appliedMigrations(database)).length > 0
    const users = hasData ? await new PostgresUserStore({ database }).list() : []
    const nodes = hasData ? await new PostgresNodeStore({ database }).all() : []
    return {
      hasData,
      clockAheadMs,
      users: users.flatMap(({ name, uid, lock }) => (lock || uid === null ? [] : [{ name, uid }])),
      onlineNodes: nodes.filter(({ leased, leftAt }) => leased && !leftAt).map(({ name }) => name),
    }
  } finally {
    await database.close()
  }
}
