import { isBuiltIn, SSH_ONLY } from './ide-names.ts'
import { clustersOfType, namedClusters } from './launcher-clusters.ts'
import type { Config } from './schema.ts'
import type { AppTable } from './tables/apps-table.ts'

const ALL_INTERFACES = /(?<![\d.])0\.0\.0\.0(?![\d.])|\[::\]|--bind[_-]all\b/

/** Returns warnings about apps that other accounts can reach, and about names that lead nowhere. */
export function appWarnings(config: Config): readonly string[] {
  const clusters = namedClusters(config).map(([name]) => name)
  // A pod has its own loopback. The doctor checks whether the Launcher can close ports.
  const closed = [
    ...clustersOfType(config, 'kubernetes'),
    ...(config.launcher.private_ports === 'none' ? [] : clustersOfType(config, 'local')),
  ]
  const openIn = (app: AppTable) =>
    (app.clusters ?? clusters).filter((name) => !closed.includes(name))
  const ofApps = Object.entries(config.apps).flatMap(([name, app]) => [
    ...exposureOf(app, openIn(app)).map((problem) => `apps.${name}.command: ${problem}`),
    ...(app.clusters ?? [])
      .filter((cluster) => !clusters.includes(cluster))
      .map((cluster) => `apps.${name}.clusters: there is no Launcher cluster ${cluster}`),
  ])
  const ofLimits = Object.entries(config.limits).flatMap(([name, { ides = [] }]) =>
    ides
      .filter((ide) => !isBuiltIn(ide) && ide !== SSH_ONLY && !Object.hasOwn(config.apps, ide))
      .map((ide) => `limits.${name}.ides: there is no IDE or app ${ide}`),
  )
  return [...ofApps, ...ofLimits]
}

/** Returns the names of the apps that can run on this server, and probably listen on a port. */
export function appsOnLocalPorts(config: Config): readonly string[] {
  const local = clustersOfType(config, 'local')
  return Object.entries(config.apps)
    .filter(
      ([, app]) => usesPort(app) && (app.clusters ?? local).some((name) => local.includes(name)),
    )
    .map(([name]) => name)
}

function usesPort({ kind, command }: AppTable): boolean {
  return kind === 'web' && !command.includes('ATELIER_SOCKET')
}

/** Judges by the text of the command. The front of a session also tries the running app. */
function exposureOf(app: AppTable, openIn: readonly string[]): readonly string[] {
  const { kind, command, variables, secret_header } = app
  if (kind === 'desktop') return []
  const isOpen = secret_header === undefined && usesPort(app) && openIn.length > 0
  return [
    isOpen &&
      `the app listens on a port without a secret, so in ${openIn.join(' and ')} every account of its host can use it as its owner; use $ATELIER_SOCKET, let the app check a secret_header, or limit its clusters`,
    [command, ...variables].some((text) => ALL_INTERFACES.test(text)) &&
      'the app listens on all interfaces, so other computers can reach it; use 127.0.0.1',
  ].filter((problem) => problem !== false)
}
