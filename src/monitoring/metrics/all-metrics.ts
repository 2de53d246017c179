import { BUILD_METRICS } from './build-metrics.ts'
import { CLUSTER_METRICS } from './cluster-metrics.ts'
import { DATABASE_METRICS } from './database-metrics.ts'
import { JOB_METRICS } from './job-metrics.ts'
import { LAUNCHER_METRICS } from './launcher-metrics.ts'
import type { Metric } from './metric.ts'
import { ROOM_METRICS } from './room-metrics.ts'
import { SESSION_METRICS } from './session-metrics.ts'
import { TRAFFIC_METRICS } from './traffic-metrics.ts'
import { UPKEEP_METRICS } from './upkeep-metrics.ts'

export type MetricFacts = Pick<Metric<never>, 'name' | 'type' | 'help' | 'labels'>

/**
 * All metrics of Atelier in a reading order for administrators. Metrics of Node and the process are
 * added separately.
 */
export const ALL_METRICS: readonly MetricFacts[] = [
  ...SESSION_METRICS,
  ...TRAFFIC_METRICS,
  ...CLUSTER_METRICS,
  ...ROOM_METRICS,
  ...DATABASE_METRICS,
  ...LAUNCHER_METRICS,
  ...JOB_METRICS,
  ...UPKEEP_METRICS,
  ...BUILD_METRICS,
]
