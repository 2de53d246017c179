import { readdirSync, readFileSync } from 'node:fs'
import { parseStat } from '../../src/system/proc-stat.ts'
import { type ProcessReading, readProcess, type Service, SERVICES } from './process-reading.ts'
import { metric, type PrivateCluster } from './private-cluster.ts'

/** The state of the cluster at one moment. Figures are sums over the servers, but the delay is the longest one. */
export interface Reading extends Readonly<Record<Service, ProcessReading>> {
  /** In ms of a monotonic clock. */
  readonly at: number
  readonly postgresCpuMs: number
  readonly statements: number
}

/** Reads the cluster. With `collect`, all processes collect their garbage first. */
export async function readCluster(
  cluster: PrivateCluster,
  how: 'collect' | 'look' = 'look',
): Promise<Reading> {
  const statements = await sumOfMetric(cluster, 'atelier_database_statement_duration_seconds_count')
  const [node, launcher, plugin] = SERVICES
  const read = async (service: Service) =>
    together(await Promise.all(cluster.servers.map(({ name }) => readProcess(name, service, how))))
  const readings = await Promise.all([read(node), read(launcher), read(plugin)])
  return {
    at: performance.now(),
    node: readings[0],
    launcher: readings[1],
    plugin: readings[2],
    postgresCpuMs: postgresCpuMs(cluster.postgresPid),
    statements,
  }
}

/** Returns the sum of a metric over all nodes. */
export async function sumOfMetric({ servers }: PrivateCluster, name: string): Promise<number> {
  const values = await Promise.all(servers.map((server) => metric(server, name)))
  return values.reduce((sum, value) => sum + value, 0)
}

function together(readings: readonly ProcessReading[]): ProcessReading {
  return readings.reduce((all, one) => ({
    cpuMs: all.cpuMs + one.cpuMs,
    busyMs: all.busyMs + one.busyMs,
    lookupMs: all.lookupMs + one.lookupMs,
    residentBytes: all.residentBytes + one.residentBytes,
    heapBytes: all.heapBytes + one.heapBytes,
    descriptors: all.descriptors + one.descriptors,
    delayMs: Math.max(all.delayMs, one.delayMs),
  }))
}

function postgresCpuMs(postmaster: number): number {
  const stats = readdirSync('/proc').flatMap((name) => {
    try {
      return /^\d+$/.test(name)
        ? (parseStat(readFileSync(`/proc/${name}/stat`, 'latin1')) ?? [])
        : []
    } catch {
      // The process has ended.
      return []
    }
  })
  const own = stats.filter(({ pid, parent }) => pid === postmaster || parent === postmaster)
  return 10 * own.reduce((sum, { cpuTicks }) => sum + cpuTicks, 0)
}
