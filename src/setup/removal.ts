import { basename, dirname } from 'node:path'
import { PATHS } from './paths.ts'
import type { SetupRecord } from './record.ts'
import type { RemoteDatabase, Server } from './server.ts'
import { run, type RunAction } from './step.ts'
import { NGINX_LINKS } from './steps/nginx.ts'
import { closeDatabase } from './steps/open-database.ts'
import { UNITS } from './steps/services.ts'

interface RemovalInput {
  readonly server: Server
  readonly record: SetupRecord
  readonly ownDatabase: RemoteDatabase | undefined
  readonly now: number
}

export interface Removal {
  readonly conflicts: readonly string[]
  readonly actions: readonly RunAction[]
  /** What stays, and what the administrator may still want to do. */
  readonly closingText: string
}

/** Decides how to undo setup. Its files go into an archive, because the administrator may have edited them. Changes nothing. */
export function planRemoval(input: RemovalInput): Removal {
  const { server, record, ownDatabase, now } = input
  const files = [...Object.keys(record.files), PATHS.nodeCertificate].filter(
    // Other nodes need the file that marks the homes.
    (path) => /^\/(etc|usr\/local)\//.test(path) && server.stat(path) !== undefined,
  )
  const units = files.filter((path) => dirname(path) === PATHS.units).map((path) => basename(path))
  const hasNginx = files.some((path) => path.startsWith('/etc/nginx/'))
  const isFirst = record.origin !== 'join'
  const archive = `${PATHS.removed}/files-${new Date(now).toISOString().replaceAll(/[:.]/g, '-')}.tar`
  const [isOpened, isListening] = [
    server.stat(PATHS.postgresTls),
    files.some((path) => /postgresql.*\/atelier\.conf$/.test(path)),
  ]
  const addresses = server.postgres()?.listenAddresses ?? ['localhost']
  const actions = [
    isFirst &&
      ownDatabase?.hasData === true &&
      server.stat(PATHS.backups) &&
      run('atelier', 'backup', PATHS.backups),
    run('systemctl', 'disable', '--now', ...units, ...UNITS),
    ...(isOpened || isListening
      ? closeDatabase(addresses.filter((address) => !isListening || !isOfCluster(server, address)))
      : []),
    run('install', '-d', '-m', '700', PATHS.removed),
    hasNginx && run('rm', '-f', ...NGINX_LINKS),
    files.length > 0 &&
      run('tar', '--create', '--absolute-names', '--remove-files', '--file', archive, ...files),
    hasNginx && run('systemctl', 'try-reload-or-restart', 'nginx'),
    files.some((path) => path.endsWith('/atelier-site.crt')) &&
      (server.packageManager === 'dnf'
        ? run('update-ca-trust')
        : run('update-ca-certificates', '--fresh')),
    run('systemctl', 'daemon-reload'),
    server.stat(PATHS.record) && run('mv', PATHS.record, PATHS.removedRecord),
  ]
  return {
    conflicts: [findOtherNodes(input), hasNginx && findOtherSite(server, files)].filter(
      (conflict) => typeof conflict === 'string',
    ),
    actions: actions.filter((action) => typeof action === 'object'),
    closingText: [
      `Setup is undone. ${files.length > 0 ? `Its files are in ${archive}, with their keys.` : 'It had no files left.'}`,
      `- These stay: the homes, the accounts, the database, the backups in ${dirname(PATHS.backups)}, the data in /var/lib/atelier, and all packages.`,
      '- Sessions and jobs keep running. To end them, run: systemctl stop atelier-sessions.service',
      '- A purge of the package ends them too, and deletes /var/lib/atelier with the IDEs and the output of jobs.',
      isFirst
        ? `- To bring the site back, run "atelier setup --restore" with the newest file in ${PATHS.backups}.`
        : '- To make the cluster forget this node, run "atelier node remove" on another one.',
    ].join('\n'),
  }
}

function isOfCluster(server: Server, address: string): boolean {
  return server.addresses.includes(address) && !address.startsWith('127.')
}

function findOtherNodes({ server, record, ownDatabase }: RemovalInput): string | undefined {
  if (record.origin === 'join' || record.answers.cluster === undefined) return undefined
  const others = (ownDatabase?.nodes ?? []).filter(
    ({ url, isOnline }) => isOnline && !server.addresses.includes(new URL(url).hostname),
  )
  if (others.length === 0) return undefined
  return `Other nodes depend on this first server: ${others.map(({ name }) => name).join(', ')}. Run "atelier setup --remove" there first.`
}

/** Without our files, such a site would keep nginx from starting. */
function findOtherSite(server: Server, files: readonly string[]): string | undefined {
  for (const part of server
    .nginx()
    ?.output.split(/^# configuration file /m)
    .slice(1) ?? []) {
    const file = part.slice(0, part.indexOf(':\n'))
    const isOurs = files.includes(file) || NGINX_LINKS.includes(file)
    if (
      !isOurs &&
      /snippets\/atelier-|\batelier_node\b|\/atelier\.(pem|key)\b/.test(part.replaceAll(/#.*/g, ''))
    )
      return `${file} uses setup's files of nginx. Remove that site first.`
  }
  return undefined
}
