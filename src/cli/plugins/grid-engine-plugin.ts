import { Command } from 'commander'
import { describe } from '../describe.ts'
import { withPluginFlags } from './plugin-flags.ts'
import { UMASK_HELP } from './login-flags.ts'

/** `atelier plugin grid-engine`. The kit reads the flags itself, as it does in the plugins of others. */
export function gridEnginePlugin(): Command {
  return describe(withPluginFlags(new Command('grid-engine')), {
    summary: 'run the plugin for jobs on a Grid Engine cluster',
    description:
      "Implements Posit's Launcher Plugin API 3.7 on standard input and output. It submits jobs to Grid Engine as their users, with qsub. See docs/administrators/grid-engine.md.",
    examples: [
      [
        'atelier plugin grid-engine --plugin-name=Grid --scratch-path=/var/lib/atelier/jobs-Grid',
        'as a Launcher starts it',
      ],
    ],
  })
    .requiredOption('--scratch-path <directory>', 'the directory for the records of jobs')
    .option('--plugin-name <name>', 'the name of this Launcher cluster')
    .option('--umask <octal>', UMASK_HELP)
    .action(async () => {
      const { runBatchPlugin } = await import('../../launcher/plugins/kit/index.ts')
      const { gridEngine } = await import('../../launcher/plugins/grid-engine/plugin.ts')
      await runBatchPlugin(gridEngine)
    })
}
