import { env, geteuid } from 'node:process'
import type { Config } from '../../../config.ts'
import { SlurmCommands } from '../../../launcher/plugins/slurm/commands.ts'
import { readSlurmConfig } from '../../../launcher/plugins/slurm/plugin-config.ts'
import type { Finding } from '../check.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { toFinding } from '../examine.ts'

/** A check has only passed if it has examined every cluster. */
const WORST_FIRST = ['failed', 'warning', 'skipped'] as const

/** A Launcher cluster of type "slurm". */
export interface SlurmClusterAccess {
  readonly name: string
  readonly commands: SlurmCommands
}

export function hasSlurm({ launcher }: Config): boolean {
  return Object.values(launcher.clusters).some(({ type }) => type === 'slurm')
}

/** Examines all Slurm clusters at the same time. Throws a CheckSkipped if there is no such cluster. */
export async function examineSlurm(
  { launcher }: Config,
  look: (place: SlurmClusterAccess) => Promise<Finding>,
): Promise<Finding> {
  const clusters = Object.entries(launcher.clusters).filter(([, { type }]) => type === 'slurm')
  if (clusters.length === 0) throw new CheckSkipped('No Launcher cluster has the type "slurm".')
  const examine = async (name: string, file: string | undefined) => {
    const { binPath, slurmConf = env['SLURM_CONF'] } = readSlurmConfig(file)
    const ownUid = geteuid?.() ?? -1
    const commands = new SlurmCommands({ binPath, slurmConf, path: env['PATH'], ownUid })
    return look({ name, commands })
  }
  const findings = clusters.map(async ([name, { config_file }]) => ({
    name,
    ...(await examine(name, config_file).catch(toFinding)),
  }))
  return combined(await Promise.all(findings))
}

/** Returns one finding with the worst result, and with the sentences of each cluster after its name if there are several. */
function combined(findings: readonly (Finding & { readonly name: string })[]): Finding {
  const joined = (field: 'says' | 'mend') =>
    findings
      .filter((each) => each[field] !== undefined)
      .map((each) => (findings.length > 1 ? `${each.name}: ${each[field]}` : each[field]))
      .join(' ')
  const result = WORST_FIRST.find((each) => findings.some(({ result }) => result === each)) ?? 'ok'
  const mend = joined('mend')
  return { result, says: joined('says'), ...(mend !== '' && { mend }) }
}
