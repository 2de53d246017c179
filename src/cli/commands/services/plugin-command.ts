import { Command, Option } from 'commander'
import { installationOf } from '../../../launcher/service/job.ts'
import type { CliContext } from '../../context.ts'
import { describe } from '../../describe.ts'
import { gridEnginePlugin } from '../../plugins/grid-engine-plugin.ts'
import { kubernetesPlugin } from '../../plugins/kubernetes-plugin.ts'
import { pluginCheckCommand } from './plugin-check-command.ts'
import { UNIT_CGROUP_FILE, withPluginFlags, type PluginFlags } from '../../plugins/plugin-flags.ts'
import { toLogin, withLoginFlags, type LoginFlags, UMASK_HELP } from '../../plugins/login-flags.ts'
import { pluginDeps } from '../../plugins/plugin-deps.ts'

export function pluginCommand(context: CliContext): Command {
  const local = describe(withLoginFlags(withPluginFlags(new Command('local'))), {
    summary: 'run the plugin for jobs on this machine',
    description:
      "Implements Posit's Launcher Plugin API 3.7 on standard input and output. It runs jobs on this machine as detached processes, which survive its restart. It accepts the flags of Posit's Launcher, so that any Launcher can start it.",
    examples: [
      [
        'atelier plugin local --plugin-name=Local --user=alice --scratch-path=/var/lib/atelier/jobs',
        'as a Launcher starts it',
      ],
    ],
  })
    .requiredOption('--scratch-path <directory>', 'the directory for the files of jobs')
    .option('--plugin-name <name>', 'the name of this Launcher cluster', 'local')
    .option('--unit-cgroup-file <file>', UNIT_CGROUP_FILE)
    .addOption(
      new Option(
        '--gpus <mode>',
        'whether jobs share all GPUs, get those that they ask for, or get none',
      )
        .choices(['share', 'assign', 'deny'])
        .default('share'),
    )
    .option('--nvidia-smi <program>', 'the program that lists and measures GPUs', 'nvidia-smi')
    .option(
      '--images-directory <directory>',
      'the directory of the unpacked images, if jobs may use them',
    )
    .option('--image-bind <paths...>', 'more paths of this server that jobs in images see')
    .option('--ides-directory <directory>', 'the directory of the IDEs, which jobs in images see')
    .action((options: PluginOptions) => runPlugin(context, options))
  const slurm = describe(withPluginFlags(new Command('slurm')), {
    summary: 'run the plugin for jobs on a Slurm cluster',
    description:
      "Implements Posit's Launcher Plugin API 3.7 on standard input and output. It submits jobs to Slurm as their users, with Slurm's own commands. See docs/administrators/slurm.md.",
    examples: [
      [
        'atelier plugin slurm --plugin-name=Slurm --scratch-path=/var/lib/atelier/jobs-Slurm',
        'as a Launcher starts it',
      ],
    ],
  })
    .requiredOption('--scratch-path <directory>', 'the directory for the records of jobs')
    .option('--plugin-name <name>', 'the name of this Launcher cluster', 'Slurm')
    .option('--umask <octal>', UMASK_HELP)
    .option('--ides-directory <directory>', 'the directory of the IDEs, which containers see')
    .action((options: SlurmOptions) => runSlurm(context, options))
  return new Command('plugin')
    .summary('run or check a Launcher plugin')
    .description(
      'A Launcher plugin runs jobs for the Launcher. These commands run the plugins of Atelier, which the Launcher normally does, and check any plugin.',
    )
    .addCommand(local)
    .addCommand(slurm)
    .addCommand(kubernetesPlugin(context))
    .addCommand(gridEnginePlugin())
    .addCommand(pluginCheckCommand(context))
}

interface PluginOptions extends PluginFlags, LoginFlags {
  readonly scratchPath: string
  readonly unitCgroupFile?: string
  readonly gpus: 'share' | 'assign' | 'deny'
  readonly nvidiaSmi: string
  readonly imagesDirectory?: string
  readonly imageBind?: readonly string[]
  readonly idesDirectory?: string
}

async function runPlugin(context: CliContext, options: PluginOptions): Promise<void> {
  const { runLocalPlugin } = await import('../../../launcher/plugins/local/plugin.ts')
  const { imagesDirectory: directory, imageBind: binds = [], idesDirectory: ides } = options
  const programs = [context.execPath, installationOf(context.script)]
  const path = context.environment['PATH']
  await runLocalPlugin({
    ...pluginDeps(context, 'local', options),
    scratchPath: options.scratchPath,
    user: options.user ?? (options.unprivileged ? context.account.name : undefined),
    unitCgroupFile: options.unitCgroupFile,
    gpus: options.gpus,
    nvidiaSmi: options.nvidiaSmi,
    images: directory === undefined ? undefined : { directory, binds, programs, ides, path },
    login: toLogin(options, context.execPath),
  })
}

interface SlurmOptions extends PluginFlags {
  readonly scratchPath: string
  readonly umask?: string
  readonly idesDirectory?: string
}

async function runSlurm(context: CliContext, options: SlurmOptions): Promise<void> {
  const { runSlurmPlugin } = await import('../../../launcher/plugins/slurm/plugin.ts')
  await runSlurmPlugin({
    ...pluginDeps(context, 'slurm', options),
    scratchPath: options.scratchPath,
    user: options.user ?? (options.unprivileged ? context.account.name : undefined),
    installation: installationOf(context.script),
    idesDirectory: options.idesDirectory,
    umask: options.umask,
  })
}
