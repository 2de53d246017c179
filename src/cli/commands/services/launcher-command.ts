import { readFileSync, writeSync } from 'node:fs'
import { pid } from 'node:process'
import { json } from 'node:stream/consumers'
import { Command } from 'commander'
import type { TeamWork } from '../../../launcher/service/team-folders.ts'
import { createLog } from '../../../log.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { systemdLink } from '../../../system/systemd-link.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { followConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe } from '../../describe.ts'
import { UNIT_CGROUP_FILE } from '../../plugins/plugin-flags.ts'

export function launcherCommand(context: CliContext): Command {
  const command = describe(withConfig(new Command('launcher')), {
    summary: 'run the Launcher, which starts sessions as jobs',
    description:
      'Runs the Launcher, the service that starts and controls sessions and jobs. It listens on a unix socket in the data directory, and accepts only the account node.user with the key in launcher.key_file. If root runs it, it can start jobs as other accounts. It logs JSON lines to standard error. SIGHUP reloads its configuration and that of its plugins. SIGTERM stops the Launcher, and sessions and jobs keep running.',
    examples: [
      [
        'atelier launcher --config /etc/atelier/atelier.toml',
        'as a service, together with "atelier node"',
      ],
    ],
  })
  return command
    .option('--unit-cgroup-file <file>', UNIT_CGROUP_FILE)
    .option(
      '--make-node-files',
      'as root, create the files that a node needs at its first start, for a node that starts as node.user',
    )
    .option(
      '--stop-rstudio',
      'run no Launcher, but stop the sessions of RStudio in the unit of --unit-cgroup-file, and wait until R has saved; that unit does this when it stops',
    )
    .option(
      '--team-folder',
      'run no Launcher, but change a team folder as standard input says; the Launcher does this',
    )
    .action((options: LauncherOptions) => {
      if (options.teamFolder) return changeTeamFolder(context)
      return (options.stopRstudio ? save : run)(context, options)
    })
}

interface LauncherOptions extends ConfigOptions {
  readonly unitCgroupFile?: string
  readonly makeNodeFiles?: boolean
  readonly stopRstudio?: boolean
  readonly teamFolder?: boolean
}

async function changeTeamFolder({ stdin }: CliContext): Promise<void> {
  const { workOnTeamFolder } = await import('../../../teams/folder/team-folder.ts')
  workOnTeamFolder((await json(stdin)) as TeamWork, (report) => {
    try {
      writeSync(1, `${JSON.stringify(report)}\n`)
    } catch {
      // Without a code, which would count as the problem of one file.
      if (!report.isDone) throw new Error('The Launcher has closed the output.')
    }
  })
}

/** How much more time each report asks systemd for. */
const MORE_MS = 60_000

async function save({ environment }: CliContext, options: LauncherOptions): Promise<void> {
  const { stopRstudio } = await import('../../services/stop-rstudio.ts')
  const { systemdNotifier } = await import('../../../system/linux/notify-systemd.ts')
  const systemd = systemdLink(environment, pid, systemdNotifier)
  await stopRstudio(readFileSync(options.unitCgroupFile ?? '/proc/self/cgroup', 'utf8'), (saves) =>
    systemd.notifyStatus(`R is saving ${formatCount(saves, 'workspace')}.`, { atMostMs: MORE_MS }),
  )
}

async function run(context: CliContext, options: LauncherOptions): Promise<void> {
  const { live, log, onHangUp } = followConfig(context, options, (config) =>
    createLog(config.log.level, 'launcher'),
  )
  const signal = context.stopSignal(onHangUp)
  // After the signals are handled, because they may arrive while this module loads.
  const { runLauncher } = await import('../../services/run-launcher.ts')
  await runLauncher(context, { ...options, live, log, signal })
}
