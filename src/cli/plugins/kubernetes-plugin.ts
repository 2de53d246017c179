import { Command } from 'commander'
import type { CliContext } from '../context.ts'
import { describe } from '../describe.ts'
import { type PluginFlags, withPluginFlags } from './plugin-flags.ts'
import { pluginDeps } from './plugin-deps.ts'

export function kubernetesPlugin(context: CliContext): Command {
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
    .option('--shared-uid <uid>', 'a user id that several users have', Number)
    .action(async (options: PluginFlags & { sharedUid?: number }) => {
      const { runKubernetesPlugin } = await import('../../launcher/plugins/kubernetes/plugin.ts')
      await runKubernetesPlugin({
        ...pluginDeps(context, 'kubernetes', options),
        user: options.user,
        sharedUid: options.sharedUid,
      })
    })
}
