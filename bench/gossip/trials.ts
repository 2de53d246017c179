import { setTimeout as delay } from 'node:timers/promises'
import type { BenchCluster } from './bench-cluster.ts'
import type { LossyNetwork } from './lossy-network.ts'
import type { Spread } from './sightings.ts'

const PAUSE_SECONDS = [3, 3, 6, 6, 9, 9]
const LOSS_PERCENTS = [20, 40]
const LOSS_MS = 20_000
/** Time after a disturbance in which its last verdicts spread. */
const CALM_MS = 3000

/** Kills a random member, and measures the time until the others consider it dead. */
export async function death(cluster: BenchCluster): Promise<Spread> {
  const victim = cluster.takeOut()
  return cluster.spread(victim.name, victim.kill(), ({ state }) => state === 'gone')
}

/** Makes a random member leave, and measures the time until the others see that. */
export async function departure(cluster: BenchCluster): Promise<Spread> {
  const leaver = cluster.takeOut()
  const since = await leaver.leave()
  const spread = await cluster.spread(leaver.name, since, ({ state }) => state === 'gone')
  leaver.kill()
  return spread
}

/** Makes a random member announce another version, and measures the time until the others know it. */
export async function news(cluster: BenchCluster, version: string): Promise<Spread> {
  const teller = cluster.random()
  const since = await teller.announceVersion(version)
  return cluster.spread(teller.name, since, (sighting) => sighting.version === version)
}

/** Starts another member, and measures the time from its join request until the others see it as alive. */
export async function arrival(cluster: BenchCluster): Promise<Spread> {
  const newcomer = cluster.add()
  const { at } = await newcomer.joined()
  return cluster.spread(newcomer.name, at, ({ state }) => state === 'alive')
}

/** Pauses random members one after another, and returns the number of false deaths. */
export async function pauses(cluster: BenchCluster): Promise<number> {
  const before = cluster.falseDeaths
  for (const seconds of PAUSE_SECONDS) {
    await cluster.random().pause(seconds * 1000)
    await delay(CALM_MS)
    await cluster.agreed()
  }
  return cluster.falseDeaths - before
}

/** Drops packets of all members, and returns the number of false deaths. */
export async function packetLoss(cluster: BenchCluster, network: LossyNetwork): Promise<number> {
  const before = cluster.falseDeaths
  for (const percent of LOSS_PERCENTS) {
    await network.lose(percent)
    await delay(LOSS_MS)
  }
  await network.lose(0)
  await delay(CALM_MS)
  return cluster.falseDeaths - before
}
