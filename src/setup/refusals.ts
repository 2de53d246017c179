import { PATHS } from './paths.ts'
import { hash } from './record.ts'
import { hasBegun, type PlanInput } from './step.ts'

/** The hash of the configuration that the packages install. It sets nothing. */
const PACKAGED_CONFIG = '4d191d868deeda17bd84f6b627a552e0733318af52f12a4becf391f357d21754'

/** True if the configuration file is missing, or is still that of the package. */
export function hasNoConfig({ server }: Pick<PlanInput, 'server'>): boolean {
  const present = server.read(PATHS.config)
  return present === undefined || hash(present) === PACKAGED_CONFIG
}

/** Returns why setup leaves this server alone whatever the answers are, if it must. */
export function findServerRefusal(
  input: Pick<PlanInput, 'server' | 'record' | 'origin'>,
): string | undefined {
  const { server, record, origin } = input
  if (record === undefined) {
    if (server.stat('/var/lib/atelier/installation') !== undefined)
      return `Atelier has run on this server before, without setup. Its settings and data stay as they are. To change them, edit ${PATHS.config}.`
    return hasNoConfig(input)
      ? undefined
      : `${PATHS.config} has your own changes, which setup does not replace. To start anew, move the file away.`
  }
  // Until the secrets are written, nothing depends on the kind of the site.
  if (!hasBegun(input, 'secrets')) return undefined
  const successor = server.read(PATHS.replacedBy)?.toString().trim()
  if (successor !== undefined && origin.kind !== 'join')
    return `${successor} has replaced this server as the first one. To make this one an ordinary node, run: atelier setup --follow ${successor}`
  if (record.origin === 'join' && origin.kind !== 'join')
    return 'This server has joined a cluster, so change the site on its first server. To continue or to update this one, add --join FILE, or --follow with the address of the first server.'
  if (record.origin !== 'join' && origin.kind === 'join')
    return 'This server has a site of its own, so it cannot join another one. Use a fresh server.'
  if (record.origin === 'new' && origin.kind === 'restore')
    return 'This server is set up already. To replace its data with a backup, use "atelier restore".'
  if (record.origin === 'restore' && origin.kind === 'new' && !hasBegun(input, 'services'))
    return 'The restore on this server is not finished. To continue, run: atelier setup --restore BACKUP'
  return undefined
}

/** Returns why setup refuses these answers as a whole, if it must. */
export function findRefusal(input: PlanInput): string | undefined {
  const { server, secrets } = input
  const url = server.read(PATHS.databaseUrl)?.toString().trim()
  const hasData = hasBegun(input, 'restore') || hasBegun(input, 'services')
  return hasData && (secrets.databaseUrl ?? url) !== url
    ? `This server has its database already. To use another one, move the data with a backup, and edit ${PATHS.databaseUrl}.`
    : findServerRefusal(input)
}
