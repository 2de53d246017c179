import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { availableParallelism, hostname, networkInterfaces, totalmem } from 'node:os'
import { constrainedMemory } from 'node:process'
import { systemCode } from '../errors.ts'
import { parsePasswd } from '../system/accounts/accounts.ts'
import { isWritable } from '../system/files/file-access.ts'
import type { PackageManager } from '../system/package-manager.ts'
import { enforcesQuotas } from '../system/linux/disk-quota.ts'
import type { LocalPostgres, Server } from './server.ts'

const MAX_OUTPUT_BYTES = 64 * 2 ** 20

const POSTGRES_STATE = `select current_setting('server_version_num')::int / 10000,
  current_setting('port'), current_setting('listen_addresses'),
  exists (select from pg_roles where rolname = 'atelier'),
  exists (select from pg_database where datname = 'atelier')`

const HAS_DATA = "select to_regclass('atelier.migrations') is not null"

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
    postgres() {
      const query = (...args: readonly string[]) =>
        output('runuser', '-u', 'postgres', '--', 'psql', '-XAt', ...args)
      const state = parsePostgres(query('-c', POSTGRES_STATE))
      return (
        state && {
          ...state,
          hasData: state.hasDatabase && query('-c', HAS_DATA, 'atelier') === 't',
        }
      )
    },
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

function parsePostgres(row: string | undefined): Omit<LocalPostgres, 'hasData'> | undefined {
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
