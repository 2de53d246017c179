import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { errorMessage } from '../../../errors.ts'
import { findAgent } from '../../../launcher/agent/agent-client.ts'
import { AGENT_PORTS, agentPorts } from '../../../launcher/agent/agent-protocol.ts'
import { withOptions } from '../../../launcher/cluster-options.ts'
import {
  AGENT_TAG,
  INSTALLATION,
  isFinalStatus,
  type Job,
  NODE_PROGRAM,
} from '../../../launcher/service/job.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { accountLookedAt } from '../users/checked-account.ts'
import { slurmOptions } from './slurm-options.ts'

const POLL_MS = 300
/** How long the job may wait for a node. */
const WAIT_MS = 60_000
const REPORT_MS = 20_000
const FIND_MS = 10_000
const OUTPUT_BYTES = 65_536

const PROGRAM = readFileSync(new URL('try-connections.js', import.meta.url), 'utf8')

const report = z.object({
  ways: z.array(z.object({ url: z.string(), error: z.string().nullable() })),
})

/** What a small job on a compute node has found out. */
export interface SlurmProbe {
  /** The job after its report, or after its end if it made none. */
  readonly job: Job
  readonly output: string
  /** The connections from the compute node; undefined if the job made no report. */
  readonly ways: z.infer<typeof report>['ways'] | undefined
  /** Whether this server can connect to the agent on the compute node. */
  readonly isFound: boolean
  readonly addresses: readonly string[]
  /** The range of ports of agents in this cluster. */
  readonly ports: string
}

/** The cluster has not accepted the job; the message says why. */
export class ProbeRefused extends Error {
  override readonly name = 'ProbeRefused'
}

/**
 * Runs a job in a Slurm cluster as the examined user, in the same way as a session, and removes it. Throws a CheckSkipped if it
 * has to wait for a node, and a ProbeRefused if it is not accepted.
 */
export async function probeSlurm(
  context: DoctorContext,
  cluster: string,
  urls: readonly string[],
): Promise<SlurmProbe> {
  const { launcher } = context
  const account = await accountLookedAt(context)
  const key = randomBytes(32)
  const words = ['--', NODE_PROGRAM, '-e', PROGRAM, ...urls]
  const ports = context.config.launcher.clusters[cluster]?.agent_ports ?? AGENT_PORTS
  const spec = {
    user: account.name,
    cluster,
    name: 'atelier doctor',
    exe: NODE_PROGRAM,
    args: [`${INSTALLATION}/dist/src/agent.js`, ...words],
    environment: { ATELIER_AGENT_KEY: key.toString('hex'), ATELIER_AGENT_PORTS: ports },
    workingDirectory: account.home,
    tags: [AGENT_TAG],
  }
  const options = await slurmOptions(context, cluster)
  const { id } = await launcher
    .submit(withOptions(spec, options), `doctor-${key.toString('hex').slice(0, 20)}`)
    .catch((cause: unknown) => {
      throw new ProbeRefused(errorMessage(cause), { cause })
    })
  try {
    const started = await until(WAIT_MS, context.signal, async () => {
      const job = await launcher.get(id)
      return job !== undefined && job.status !== 'Pending' && job
    })
    if (started === undefined) {
      const reason = (await launcher.get(id))?.waitsFor ?? 'Slurm gives no reason.'
      throw new CheckSkipped(`The job of this check still waits for a compute node. ${reason}`)
    }
    const reported = await until(REPORT_MS, context.signal, async () => {
      const job = await launcher.get(id)
      const output = await launcher.tail(id, OUTPUT_BYTES).catch(() => '')
      const ways = parseReport(output)
      return job !== undefined && (ways || isFinalStatus(job.status)) && { job, output, ways }
    })
    const found = { ports, ...(reported ?? { job: started, output: '', ways: undefined }) }
    if (found.ways === undefined) return { ...found, isFound: false, addresses: [] }
    const { ipAddresses, host } = await launcher.network(id)
    const addresses = ipAddresses.length > 0 ? ipAddresses : [host]
    const place = await findAgent(addresses, key, FIND_MS, agentPorts(key, ports))
    return { ...found, isFound: typeof place === 'object', addresses }
  } finally {
    await launcher.control(id, 'cancel').catch(() => launcher.control(id, 'kill').catch(() => {}))
  }
}

function parseReport(output: string): SlurmProbe['ways'] {
  const line = output.split('\n').find((each) => each.startsWith('{"ways":'))
  return line === undefined ? undefined : report.parse(JSON.parse(line)).ways
}

async function until<T>(
  limit: number,
  signal: AbortSignal,
  look: () => Promise<T | false | undefined>,
): Promise<T | undefined> {
  for (const begin = performance.now(); performance.now() - begin < limit;) {
    const found = await look()
    if (found !== undefined && found !== false) return found
    await delay(POLL_MS, undefined, { signal })
  }
  return undefined
}
