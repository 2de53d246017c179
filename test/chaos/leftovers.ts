import { readdirSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { execa } from 'execa'
import { NODE_CONNECTIONS } from '../../src/database/connect.ts'
import { IDLE_SHELLS, SHELL_NAME } from '../../src/system/accounts/lookup-shells.ts'
import { jobCgroups } from '../fixtures/hosts/cgroups.ts'
import { commandOn } from '../fixtures/network/network.ts'
import { sql } from '../fixtures/postgres/replicated-database.ts'
import { variableOf } from './site/processes.ts'
import type { Server } from './site/server.ts'
import type { Site } from './site/site.ts'

/** The files that a data directory keeps without sessions and running jobs. The records and outputs of ended jobs stay. */
const KEPT = [
  /^(installation|audit\/last-seen\.json|launcher\/launcher\.(conf|key|sock))$/,
  /^launcher\/private-ports\.required$/,
  /^locked-users\/locks\.json$/,
  /^jobs\/[0-9a-z]{12}\/[a-z-]+(\.json)?$/,
  /^jobs-Slurm\/jobs\/[\w-]+\.json$/,
  /^job-output\//,
  /^launcher\/accounts\/\d+\.json$/,
]

/** Returns the processes, sockets, files and cgroups that should be gone once all sessions are removed and all jobs have ended. */
export async function findLeftovers(site: Site): Promise<readonly string[]> {
  const found = site.servers.map(async (server) => {
    const items = [
      ...processesOf(server),
      ...filesOf(server),
      ...jobCgroups(join(server.directory, 'jobs')).map((path) => `cgroup ${path}`),
      ...(await socketsOf(server)),
      ...(await connectionsOf(site, server)),
    ]
    const wanted = fileServersOf(server)
    return items
      .filter((item) => !wanted.some((job) => item.includes(job)))
      .map((item) => `${server.name}: ${item}`)
  })
  return (await Promise.all(found)).flat()
}

/** Returns the Launcher jobs of one file server for each user, because those wait some minutes for further requests. */
function fileServersOf(server: Server): readonly string[] {
  const found = server.processes().filter(({ command }) => command[1]?.endsWith('/files.js'))
  const jobs = found.map(({ pid }) => [variableOf(pid, 'USER'), jobOf(pid)] as const)
  return [...new Map(jobs).values()].filter((job) => job !== '')
}

function jobOf(pid: number): string {
  return basename(variableOf(pid, 'ATELIER_DIRECTORY'))
}

function processesOf(server: Server): readonly string[] {
  // One plugin of each kind.
  const plugins = new Map(
    server
      .processes()
      .flatMap(({ pid, command }) => (command[2] === 'plugin' ? [[command[3], pid]] : [])),
  )
  const shells = server
    .processes()
    .filter(({ parent, command }) => parent === server.node.pid && command[3] === SHELL_NAME)
    .slice(0, IDLE_SHELLS)
    .map(({ pid }) => pid)
  const wanted = [server.node.pid, server.launcher.pid, ...plugins.values(), ...shells]
  return server
    .processes()
    .filter(({ pid }) => !wanted.includes(pid))
    .map(({ pid, command }) => `process ${pid} ${jobOf(pid)} ${command.join(' ').slice(0, 200)}`)
}

function filesOf({ directory }: Server): readonly string[] {
  try {
    return readdirSync(directory, { recursive: true, withFileTypes: true })
      .map((entry) => ({ entry, path: relative(directory, join(entry.parentPath, entry.name)) }))
      .filter(({ entry, path }) => !entry.isDirectory() || /^jobs\/(run\/|\.)/.test(path))
      .filter(({ path }) => !KEPT.some((kept) => kept.test(path)))
      .map(({ path }) => `file ${path}`)
  } catch (error) {
    // A folder was removed during the walk.
    return [String(error)]
  }
}

/** Finds the connections that only the other side has closed, and those to the sockets of sessions. */
async function socketsOf({ host }: Server): Promise<readonly string[]> {
  const [program = '', ...args] = commandOn(host, ['ss', '-Hanptx'])
  const { stdout } = await execa(program, args)
  return stdout
    .split('\n')
    .filter((line) => /CLOSE-WAIT|ide\.sock/.test(line) && line.includes('users:'))
    .map((line) => `socket ${line.replaceAll(/\s+/g, ' ')}`)
}

async function connectionsOf({ database }: Site, { name }: Server): Promise<readonly string[]> {
  const query = `select from pg_stat_activity where application_name = '${name}'`
  const { length } = await sql(database.primary, query)
  return length > NODE_CONNECTIONS ? [`${length} connections to the database`] : []
}
