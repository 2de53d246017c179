import { LATENCY_BUCKETS, type PluginReport, type PluginVersion } from './protocol.ts'

/** The state of a Launcher cluster's plugin. It is Unavailable after several failed starts. */
type ClusterState = 'Available' | 'Restarting' | 'Unavailable'

interface ClusterStatus {
  readonly name: string
  /** True for the cluster that runs jobs without an explicit cluster. */
  readonly isDefault: boolean
  readonly state: ClusterState
  /** Why the cluster is unavailable, as the plugin or the system reports it; null if it is available. */
  readonly problem: string | null
  /** The API version of the plugin, such as `3.7.0`; null until the plugin has reported it. */
  readonly version: string | null
  readonly restarts: number
}

/**
 * The status of the Launcher: Green if all clusters are available, Red if all are unavailable after several attempts,
 * else Yellow.
 */
export interface LauncherStatus {
  readonly status: 'Green' | 'Yellow' | 'Red'
  readonly uptimeSeconds: number
  readonly clusters: readonly ClusterStatus[]
}

/** After this many consecutive failures, a Launcher cluster counts as unavailable. */
const UNAVAILABLE_AFTER = 5

export function clusterStatus(
  { name, isDefault }: { readonly name: string; readonly isDefault: boolean },
  { isReady, failures, problem, version, restarts }: PluginState,
): ClusterStatus {
  const isGivenUp = failures >= UNAVAILABLE_AFTER
  return {
    name,
    isDefault,
    state: isReady ? 'Available' : isGivenUp ? 'Unavailable' : 'Restarting',
    problem: isReady ? null : problem,
    version: version && [version.major, version.minor, version.patch].join('.'),
    restarts,
  }
}

export function launcherColor(states: readonly ClusterState[]): LauncherStatus['status'] {
  if (states.every((state) => state === 'Available')) return 'Green'
  return states.every((state) => state === 'Unavailable') ? 'Red' : 'Yellow'
}

/** The metrics of a plugin. Latencies are summed over all reports, including those before a restart. */
export interface PluginMetrics {
  readonly reports: number
  /** The uptime of the plugin's process in seconds and its memory, from the last report. */
  readonly uptimeSeconds: number
  readonly memoryBytes: number
  readonly latency: {
    /** The number of latencies in each bucket of LATENCY_BUCKETS, and one more for all above. */
    readonly counts: readonly number[]
    readonly sumSeconds: number
  }
}

export interface PluginState {
  readonly isReady: boolean
  /** The API version of the plugin, or of its last process; null until it is known. */
  readonly version: PluginVersion | null
  /** The number of consecutive starts that failed or ended early. */
  readonly failures: number
  /** The number of starts after the first. */
  readonly restarts: number
  /** Why the plugin is not ready, after the first attempt. */
  readonly problem: string | null
  readonly metrics: PluginMetrics
}

export interface LauncherMetrics {
  readonly clusters: readonly (PluginMetrics & {
    readonly cluster: string
    readonly restarts: number
  })[]
}

const BUCKETS = LATENCY_BUCKETS.length + 1

/** The metrics before the first report. */
export const NO_METRICS: PluginMetrics = {
  reports: 0,
  uptimeSeconds: 0,
  memoryBytes: 0,
  latency: { counts: Array.from({ length: BUCKETS }, () => 0), sumSeconds: 0 },
}

/** Adds a report to the metrics. Additional buckets in the report are ignored. */
export function withReport(metrics: PluginMetrics, report: PluginReport): PluginMetrics {
  const { counts, sumSeconds } = metrics.latency
  const sample = report.clusterInteractionLatencySample
  return {
    reports: metrics.reports + 1,
    uptimeSeconds: report.uptimeSeconds,
    memoryBytes: report.memoryUsageBytes,
    latency: {
      counts: counts.map((count, bucket) => count + (sample?.buckets[bucket] ?? 0)),
      sumSeconds: sumSeconds + (sample?.sum ?? 0),
    },
  }
}
