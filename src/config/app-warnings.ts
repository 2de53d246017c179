import { isBuiltIn, SSH_ONLY } from './ide-names.ts'
import { namedClusters } from './launcher-clusters.ts'
import type { Config } from './schema.ts'
import type { AppTable } from './tables/apps-table.ts'

const ALL_INTERFACES = /(?<![\d.])0\.0\.0\.0(?![\d.])|\[::\]|--bind[_-]all\b/

/** Returns warnings about apps that other accounts can reach, and about names that lead nowhere. */
export function appWarnings(config: Config): readonly string[] {
  const clusters = namedClusters(config).map(([name]) => name)
  const ofApps = Object.entries(config.apps).flatMap(([name, app]) => [
    ...exposureOf(app).map((problem) => `apps.${name}.command: ${problem}`),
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

/** Judges by the text of the command. The front of a session also looks at the sockets of the running app. */
function exposureOf({ kind, command, variables, secret_header }: AppTable): readonly string[] {
  if (kind === 'desktop') return []
  const isOpen = secret_header === undefined && !command.includes('ATELIER_SOCKET')
  return [
    isOpen &&
      'the app listens on a port without a secret, so every account of its host can use it as its owner; use $ATELIER_SOCKET, or set secret_header',
    [command, ...variables].some((text) => ALL_INTERFACES.test(text)) &&
      'the app listens on all interfaces, so other computers can reach it; use 127.0.0.1',
  ].filter((problem) => problem !== false)
}
