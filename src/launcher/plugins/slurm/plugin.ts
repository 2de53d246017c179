import { env, execPath, geteuid } from 'node:process'
import { type BatchPluginOptions, serveBatchSystem } from '../kit/batch/plugin.ts'
import { ClusterFeatures } from './cluster-features.ts'
import { SlurmCommands } from './commands.ts'
import { NodeAddresses } from './node-addresses.ts'
import { readSlurmConfig } from './plugin-config.ts'
import { Slurm } from './system.ts'

interface SlurmPluginOptions extends BatchPluginOptions {
  /** The directory of Atelier, which is the same on compute nodes unless the configuration file says otherwise. */
  readonly installation: string
  /** Where Atelier installs IDEs. */
  readonly idesDirectory: string | undefined
}

/** Runs jobs on a Slurm cluster for a Launcher until its requests end. Throws a ProtocolError for an invalid request. */
export async function runSlurmPlugin(options: SlurmPluginOptions): Promise<void> {
  const config = readSlurmConfig(options.configFile)
  const commands = new SlurmCommands({
    binPath: config.binPath,
    slurmConf: config.slurmConf ?? env['SLURM_CONF'],
    path: env['PATH'],
    ownUid: geteuid?.() ?? -1,
  })
  const installation = config.site.installation ?? options.installation
  // The package has its own Node, which is in the same place of each installation.
  const ownNode = execPath.startsWith(`${options.installation}/`)
    ? installation + execPath.slice(options.installation.length)
    : execPath
  const site = {
    ...config.site,
    installation,
    idesDirectory: options.idesDirectory,
    nodeProgram: config.site.nodeProgram ?? ownNode,
  }
  const addresses = new NodeAddresses({ commands, pattern: config.nodeAddress })
  await serveBatchSystem(options, ({ accounts }) => {
    const features = new ClusterFeatures({ accounts, commands, site })
    return new Slurm({ commands, features, addresses, site })
  })
}
