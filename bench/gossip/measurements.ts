import { setTimeout as delay } from 'node:timers/promises'
import type { Processes } from '../processes.ts'
import { BenchCluster } from './bench-cluster.ts'
import type { GossipContender } from './gossip-contenders.ts'
import { LossyNetwork } from './lossy-network.ts'
import type { Spread } from './sightings.ts'
import { arrival, death, departure, news, packetLoss, pauses } from './trials.ts'

/** Wait before the idle measurement, because members still exchange updates after the start. */
const SETTLE_MS = 5000

/** All measurements of one cluster. */
export interface ClusterMeasurements {
  readonly contender: string
  readonly size: number
  readonly deaths: readonly Spread[]
  readonly news: readonly Spread[]
  readonly departures: readonly Spread[]
  readonly arrivals: readonly Spread[]
  /** Average CPU usage of an idle member, in percent of a core. */
  readonly cpuPercent: number
  /** Average bytes per second that an idle member sends, without IP and UDP headers. */
  readonly sentPerSecond: number
  /** Number of times that a running member was considered dead, in the whole run. */
  readonly falseDeaths: number
  readonly falseDeathsInPauses: number
  readonly falseDeathsInLoss: number
}

/** Starts a cluster, measures it while it is idle, ends and replaces members, and then disturbs it. */
export async function measureCluster(options: {
  readonly processes: Processes
  readonly contender: GossipContender
  readonly size: number
  readonly quietSeconds: number
  readonly trials: number
  readonly say: (text: string) => void
}): Promise<ClusterMeasurements> {
  const { contender, size, quietSeconds, trials, say } = options
  const at = `${contender.name}, ${size} members`
  say(`${at}: starting`)
  const network = await LossyNetwork.create(options.processes)
  const cluster = await BenchCluster.start(contender, network, size)
  await delay(SETTLE_MS)
  say(`${at}: quiet`)
  const quiet = await usage(cluster, quietSeconds)
  const deaths: Spread[] = []
  const heard: Spread[] = []
  const departures: Spread[] = []
  const arrivals: Spread[] = []
  for (let trial = 1; trial <= trials; trial++) {
    say(`${at}: death ${trial} of ${trials}`)
    deaths.push(await death(cluster))
    arrivals.push(await arrival(cluster))
    await cluster.agreed()
    heard.push(await news(cluster, `0.1.${trial}`))
    departures.push(await departure(cluster))
    arrivals.push(await arrival(cluster))
    await cluster.agreed()
  }
  say(`${at}: pauses`)
  const falseDeathsInPauses = await pauses(cluster)
  say(`${at}: packet loss`)
  const falseDeathsInLoss = await packetLoss(cluster, network)
  const { falseDeaths } = cluster
  cluster.stop()
  network.stop()
  return {
    contender: contender.name,
    size,
    deaths,
    news: heard,
    departures,
    arrivals,
    ...quiet,
    falseDeaths,
    falseDeathsInPauses,
    falseDeathsInLoss,
  }
}

async function usage(
  { members }: BenchCluster,
  seconds: number,
): Promise<Pick<ClusterMeasurements, 'cpuPercent' | 'sentPerSecond'>> {
  const read = () =>
    Promise.all(
      members.map(async (member) => {
        const { sentBytes, at } = await member.counts()
        return { sentBytes, at, cpu: member.cpuMicroseconds(), read: performance.now() }
      }),
    )
  const before = await read()
  await delay(seconds * 1000)
  const after = await read()
  const each = after.map((now, index) => {
    const then = before[index] ?? now
    return {
      // One microsecond per millisecond is a thousandth of a core, or 0.1 %.
      cpuPercent: (now.cpu - then.cpu) / (now.read - then.read) / 10,
      sentPerSecond: ((now.sentBytes - then.sentBytes) * 1000) / (now.at - then.at),
    }
  })
  return {
    cpuPercent: mean(each.map(({ cpuPercent }) => cpuPercent)),
    sentPerSecond: mean(each.map(({ sentPerSecond }) => sentPerSecond)),
  }
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}
