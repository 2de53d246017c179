import { CGROUPS_FIX, configuredLimits } from '../../../config/configured-limits.ts'
import { clustersOfType } from '../../../config/launcher-clusters.ts'
import { unenforcedSentence } from '../../../launcher/unenforced-limits.ts'
import { type Check, failed, ok, skipped } from '../check.ts'

/** Checks that the Launcher has cgroups for the configured limits. */
export const limits: Check = {
  name: 'limits',
  area: 'sessions',
  looksAt: 'whether the kernel enforces the limits of sessions and jobs',
  async run({ config, launcher }) {
    const configured = configuredLimits(config)
    if (configured.length === 0) {
      return skipped(
        'No limit is configured. With several users and cgroups, each session and job gets about a quarter of the memory.',
      )
    }
    const [cluster] = clustersOfType(config, 'local')
    const info = await launcher.clusterInfo(cluster).catch(() => undefined)
    const unenforced = info?.unenforcedLimits
    if (unenforced === undefined) return skipped('The Launcher does not answer.')
    const problem = unenforcedSentence(configured.filter((type) => unenforced.includes(type)))
    return problem === undefined
      ? ok('The Launcher has cgroups for all configured limits.')
      : failed(problem, CGROUPS_FIX)
  },
}
