import { z } from 'zod'
import { clusterOffers } from '../../../launcher/cluster-offers.ts'
import { type Check, failed, ok } from '../check.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { listed } from '../peers/doctor-peers.ts'
import { accountLookedAt } from '../users/checked-account.ts'
import { examineSlurm, hasSlurm } from './slurm-clusters.ts'

/** Checks what the user may use in Slurm. */
export const slurmPartitions: Check = {
  name: 'slurm-partitions',
  area: 'slurm',
  looksAt: 'the partitions and accounts that the user may use',
  isFor: hasSlurm,
  async run(context) {
    const { name: user } = await accountLookedAt(context)
    return examineSlurm(context.config, async ({ name }) => {
      const info = await context.launcher
        .as(user)
        .clusterInfo(name)
        .catch((error: unknown) => {
          const message = 'The Launcher does not answer for Slurm; see the check "launcher".'
          throw new CheckSkipped(message, { cause: error })
        })
      const { offers } = z.object({ offers: clusterOffers }).parse(info)
      const queues = offers.queues.map((queue) => queue.name)
      if (queues.length === 0) {
        return failed(
          `${user} cannot use any partition of Slurm.`,
          'Check AllowGroups and AllowAccounts: scontrol show partition',
        )
      }
      const accounts = offers.accounts.length > 0 ? `, and charge ${listed(offers.accounts)}` : ''
      return ok(`${user} can use ${listed(queues)}${accounts}.`)
    })
  },
}
