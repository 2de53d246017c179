import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Config } from '../../config.ts'
import { closedCluster, clustersOfType, positConfFile } from '../../config/launcher-clusters.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import { portScope } from '../../config/port-scope.ts'
import { readTcpTables } from '../../launcher/plugins/kit/processes.ts'
import { readListeners } from '../../launcher/plugins/kit/served-ports.ts'
import { readSlurmConfig } from '../../launcher/plugins/slurm/plugin-config.ts'
import { slurmAccounts, USUAL_SLURM_CONFS } from '../../launcher/plugins/slurm/service-accounts.ts'
import {
  findPortsProblem,
  type PrivatePortsOptions,
} from '../../launcher/service/private-ports/private-ports.ts'
import type { Log } from '../../log.ts'
import { findAccount } from '../../system/accounts/accounts.ts'
import type { CliContext } from '../context.ts'

interface PortsDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly table: PrivatePortsOptions['table']
  readonly log: Log
  readonly nodeUid: number | undefined
}

/** Returns how the Launcher closes ports. Call it before the Launcher writes its launcher.conf, which marks a used server. */
export async function privatePortsOptions(
  { account, environment }: Pick<CliContext, 'account' | 'environment'>,
  { live, log, table, nodeUid = 0 }: PortsDeps,
): Promise<PrivatePortsOptions> {
  const { config } = live
  const uidOf = async (user: string) => (await findAccount(user))?.uid
  const local = clustersOfType(config, 'local')
  const configured = () => live.config.launcher.private_ports
  // Without root, all work runs as one account.
  const scope = () => (account.root ? portScope(live.config) : (configured() ?? 'apps'))

  // A server that ran 0.5.0 keeps starting work with open ports, until it has been able to close them once.
  const marker = join(dirname(positConfFile(config)), 'private-ports.required')
  const isUpgraded = existsSync(positConfFile(config)) && !existsSync(marker)
  const problem = isUpgraded && scope() === 'all' ? await findPortsProblem(table, 'all') : null
  if (problem === null) mark(marker, log)
  else if (configured() === undefined && local.length > 0)
    log.warn({ problem }, "Users can reach each other's ports; run atelier doctor for the choices")

  const confs = slurmConfs(config, environment)
  return {
    scope,
    isRequired: (cluster) =>
      configured() === 'all' || (scope() === 'all' && problem === null && local.includes(cluster)),
    clusters: local.concat(closedCluster(config) ?? []),
    async trusted() {
      const names = [...live.config.launcher.trusted_accounts, ...(await slurmAccounts(confs))]
      const uids = await Promise.all(names.map((name) => uidOf(name).catch(() => undefined)))
      return [0, nodeUid, ...uids.filter((uid) => uid !== undefined)]
    },
    table,
    uidOf,
    listeningPorts: () => readListeners(readTcpTables).map(({ port }) => port),
  }
}

function mark(file: string, log: Log): void {
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    writeFileSync(file, '')
  } catch (error) {
    log.warn({ err: error, file }, 'Cannot record that this server requires private ports')
  }
}

function slurmConfs({ launcher }: Config, environment: NodeJS.ProcessEnv): readonly string[] {
  const ofPlugins = Object.values(launcher.clusters).flatMap(({ type, config_file }) => {
    try {
      return (type === 'slurm' && readSlurmConfig(config_file).slurmConf) || []
    } catch {
      // The plugin reports the mistakes in its file.
      return []
    }
  })
  return ofPlugins.concat(environment['SLURM_CONF'] ?? [], USUAL_SLURM_CONFS)
}
