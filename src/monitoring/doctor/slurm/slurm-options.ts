import { z } from 'zod'
import { clusterOffers } from '../../../launcher/cluster-offers.ts'
import type { ClusterOptions } from '../../../launcher/cluster-options.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { accountLookedAt } from '../users/checked-account.ts'

/** The time limit of the doctor's jobs and sessions. Short ones start sooner. */
const LIMIT_SECONDS = 600

/**
 * Returns what the doctor's jobs and sessions ask for in a Slurm cluster. It names a partition, an account and a time limit,
 * because a site may refuse jobs that leave one of them to its default. Throws if the Launcher does not answer.
 */
export async function slurmOptions(
  context: DoctorContext,
  cluster: string,
): Promise<ClusterOptions> {
  const { launcher, slurm = {} } = context
  const { name: user } = await accountLookedAt(context)
  const info = await launcher.as(user).clusterInfo(cluster)
  const { queues, accounts } = z.object({ offers: clusterOffers }).parse(info).offers
  const queue = slurm.partition ?? (queues.find(({ isDefault }) => isDefault) ?? queues[0])?.name
  const most = queues.find(({ name }) => name === queue)?.maxSeconds ?? LIMIT_SECONDS
  return {
    queue,
    account: slurm.account ?? accounts[0],
    qos: slurm.qos,
    timeLimitSeconds: Math.min(most, LIMIT_SECONDS),
  }
}
