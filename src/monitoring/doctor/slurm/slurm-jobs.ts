import { type Check, failed, type Finding, ok, skipped, warning } from '../check.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { listed } from '../peers/doctor-peers.ts'
import { examineSlurm, hasSlurm } from './slurm-clusters.ts'
import { ProbeRefused, probeSlurm, type SlurmProbe } from './slurm-probe.ts'

/** The jobs of each run of the doctor, because several checks use the same job. */
const probes = new WeakMap<DoctorContext, Map<string, Promise<SlurmProbe>>>()

const NOT_RUN = skipped('The job did not run; see the check "slurm-job".')

function slurmCheck(
  name: string,
  looksAt: string,
  judge: (probe: SlurmProbe, cluster: string) => Finding,
  refused: (reason: string) => Finding = () => NOT_RUN,
): Check {
  return {
    name,
    area: 'slurm',
    looksAt,
    isFor: hasSlurm,
    run: (context) =>
      examineSlurm(context.config, async ({ name: cluster }) => {
        try {
          return judge(await probe(context, cluster), cluster)
        } catch (error) {
          if (error instanceof ProbeRefused) return refused(error.message)
          throw error
        }
      }),
  }
}

/** Runs a job on a compute node, which needs the user's home and the files of Atelier there. */
export const slurmJob = slurmCheck(
  'slurm-job',
  "the home directory and Atelier's files on a compute node",
  ({ job, output, ways }, cluster) => {
    if (ways !== undefined) return ok(`A job on ${job.host} found the home directory and Atelier.`)
    const last = output.trim().split('\n').at(-1) ?? ''
    if (job.status === 'Failed') {
      return failed(
        job.statusMessage,
        'Mount the same home directories on compute nodes, with the same uids of the accounts.',
      )
    }
    return failed(
      `A job on ${job.host} could not run Atelier's files${last === '' ? '' : `: ${last}`}`,
      `Share or copy the directory of Atelier to the compute nodes. If its path differs there, set atelier-path in config_file of launcher.clusters.${cluster}.`,
    )
  },
  (reason) =>
    failed(
      reason,
      "If the site's rules require another partition, account or QOS, name them with --partition, --account and --qos.",
    ),
)

/** Connects to that job as to a session. */
export const slurmPorts = slurmCheck(
  'slurm-ports',
  'connections from this server to sessions on a compute node',
  ({ job, ways, isFound, addresses, ports }, cluster) => {
    if (ways === undefined) return NOT_RUN
    if (isFound) return ok(`This server reaches sessions on ${job.host} (${listed(addresses)}).`)
    return failed(
      `This server cannot connect to a session on ${job.host} (${listed(addresses)}).`,
      `Allow TCP ports ${ports.replace('-', ' to ')} from the nodes of Atelier to all compute nodes, or set launcher.clusters.${cluster}.agent_ports. If compute nodes have another address in this network, set node-address in its config_file.`,
    )
  },
)

/** Reads how that job reached the nodes of Atelier. */
export const slurmReturn: Check = {
  dependsOn: ['public-url'],
  ...slurmCheck(
    'slurm-return',
    'connections from a compute node to the nodes of Atelier',
    ({ job, ways }) => {
      if (ways === undefined) return NOT_RUN
      if (ways.length === 0) {
        return warning(
          'Compute nodes know no address of Atelier, so the command atelier does not work in sessions there.',
          'Set routing.public_url.',
        )
      }
      const broken = ways.filter(({ error }) => error !== null)
      if (broken.length === 0)
        return ok(`${job.host} reaches ${listed(ways.map(({ url }) => url))}.`)
      const reasons = broken.map(({ url, error }) => `${url} (${error})`)
      return failed(
        `${job.host} cannot connect to ${listed(reasons)}.`,
        'Allow these connections from all compute nodes, and use names or addresses that they know: routing.public_url and node.url.',
      )
    },
  ),
}

function probe(context: DoctorContext, cluster: string): Promise<SlurmProbe> {
  const known = probes.get(context) ?? new Map<string, Promise<SlurmProbe>>()
  probes.set(context, known)
  const running = known.get(cluster) ?? startProbe(context, cluster)
  known.set(cluster, running)
  return running
}

async function startProbe(context: DoctorContext, cluster: string): Promise<SlurmProbe> {
  const status = await context.launcher.status().catch(() => undefined)
  const isAvailable = status?.clusters.some(
    ({ name, state }) => name === cluster && state === 'Available',
  )
  if (!isAvailable) {
    throw new CheckSkipped('The Launcher does not answer for Slurm; see the check "launcher".')
  }
  const peers = await context.peers().catch(() => undefined)
  const nodes = [peers?.own, ...(peers?.others ?? [])].flatMap((node) => (node ? [node.url] : []))
  const urls = context.publicUrl === undefined ? nodes : [context.publicUrl, ...nodes]
  return probeSlurm(context, cluster, [...new Set(urls)])
}
