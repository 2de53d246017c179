import { packageCommand } from '../../../system/package-manager.ts'
import { type Check, failed, type Finding, ok, warning } from '../check.ts'
import { examineSlurm, hasSlurm, type SlurmClusterAccess } from './slurm-clusters.ts'

/** The first version that Atelier is tested with. */
const OLDEST = 22.05

export const slurmCommands: Check = {
  name: 'slurm-commands',
  area: 'slurm',
  looksAt: "Slurm's commands and controller",
  isFor: hasSlurm,
  run: ({ config }) => examineSlurm(config, examine),
}

async function examine({ name, commands }: SlurmClusterAccess): Promise<Finding> {
  const shown = await commands.run('sinfo', ['--version'])
  if (shown.kind !== 'done') {
    return failed(
      `Slurm's commands do not work on this server: ${shown.message}`,
      `Install them (${packageCommand(['slurm-client'])}), or set slurm-bin-path in config_file of launcher.clusters.${name}.`,
    )
  }
  const [version = ''] = /\d+\.\d+/.exec(shown.stdout) ?? []
  const ping = await commands.run('scontrol', ['ping'])
  const isUp = ping.kind === 'done' && /\bUP\b/.test(ping.stdout)
  if (!isUp) {
    const reason = ping.kind === 'done' ? ping.stdout.split('\n')[0] : ping.message
    return failed(
      `Slurm's controller does not answer: ${reason}`,
      'On the controller run: systemctl status slurmctld. This server needs the same slurm.conf and a way to SlurmctldPort.',
    )
  }
  // Unlike a ping, this needs munge.
  const listed = await commands.run('squeue', ['--noheader', '--name=atelier-doctor'])
  if (listed.kind !== 'done') {
    return failed(
      `This server cannot read Slurm's queue: ${listed.message}`,
      'Check munge: systemctl status munge. The file /etc/munge/munge.key and the clock must be the same as on the controller.',
    )
  }
  const says = `Slurm ${version} answers.`
  if (Number(version) >= OLDEST) return ok(says)
  return warning(`${says} Atelier is tested with ${OLDEST} and newer.`, 'Update Slurm.')
}
