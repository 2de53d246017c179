import type { Readable } from 'node:stream'
import { Command } from 'commander'
import { createLog } from '../log.ts'
import type { CliContext } from './context.ts'
import { describe } from './describe.ts'
import { type PluginFlags, withPluginFlags } from './plugin-flags.ts'

interface KubernetesFlags extends PluginFlags {
  readonly pluginName: string
  readonly user?: string
  readonly minimumUid: number
  readonly serverUser?: string
}

/**
 * `atelier plugin kubernetes`. `requestsUntil` yields the data of a stream, and ends without an error if the signal destroys
 * the stream.
 */
export function kubernetesPlugin(
  context: CliContext,
  requestsUntil: (signal: AbortSignal, stdin: Readable) => AsyncIterable<Buffer>,
): Command {
  return describe(withPluginFlags(new Command('kubernetes')), {
    summary: 'run the plugin for jobs on a Kubernetes cluster',
    description:
      "Implements Posit's Launcher Plugin API 3.7 on standard input and output. It runs jobs and sessions as pods. See docs/administrators/kubernetes.md.",
    examples: [
      [
        'atelier plugin kubernetes --plugin-name=Kubernetes --config-file=/etc/atelier/kubernetes.toml',
        'as a Launcher starts it',
      ],
    ],
  })
    .option('--scratch-path <directory>', 'ignored: the plugin keeps all state in Kubernetes')
    .option('--plugin-name <name>', 'the name of this Launcher cluster', 'Kubernetes')
    .option(
      '--user <name>',
      'the only account that may have jobs (default: all but system accounts)',
    )
    .option('--minimum-uid <n>', 'the smallest uid that is not a system account', Number, 1000)
    .option('--server-user <name>', 'the account of the nodes, which cannot have jobs')
    .action(async (options: KubernetesFlags) => {
      const { runKubernetesPlugin } = await import('../launcher/plugins/kubernetes/plugin.ts')
      const signal = context.stopSignal()
      // Same as when the Launcher exits.
      signal.addEventListener('abort', () => context.stdin.destroy())
      await runKubernetesPlugin({
        stdin: requestsUntil(signal, context.stdin),
        stdout: context.stdout,
        log: createLog(
          options.enableDebugLogging ? 'debug' : options.logLevel,
          'plugin kubernetes',
        ),
        pluginName: options.pluginName,
        user: options.user,
        minimumUid: options.minimumUid,
        serverUser: options.serverUser,
        jobExpiryHours: options.jobExpiryHours ?? 24,
        configFile: options.configFile,
        metricsIntervalSeconds: options.pluginMetricsIntervalSeconds,
        maxMessageBytes: options.maxMessageSize,
      })
    })
}
