import type { LauncherMetrics, LauncherStatus } from '../../launcher/service/launcher-status.ts'
import { LATENCY_BUCKETS } from '../../launcher/service/protocol.ts'
import type { Metric } from './metric.ts'

/** The data of this node's Launcher; undefined while it does not respond. */
export type LauncherSource =
  | { readonly status: LauncherStatus; readonly metrics: LauncherMetrics }
  | undefined

export const LAUNCHER_METRICS: readonly Metric<LauncherSource>[] = [
  {
    name: 'atelier_launcher_up',
    type: 'gauge',
    help: '1 if the Launcher of this node responds, otherwise 0.',
    read: (launcher) => (launcher === undefined ? 0 : 1),
  },
  {
    name: 'atelier_launcher_cluster_up',
    type: 'gauge',
    help: '1 if the plugin of a Launcher cluster accepts jobs, otherwise 0.',
    labels: ['cluster'],
    read: (launcher) =>
      launcher?.status.clusters.map(({ name, state }) => [
        { cluster: name },
        state === 'Available' ? 1 : 0,
      ]),
  },
  {
    name: 'atelier_launcher_plugin_restarts_total',
    type: 'counter',
    help: 'Number of times that the plugin of a Launcher cluster was restarted.',
    labels: ['cluster'],
    read: (launcher) =>
      launcher?.status.clusters.map(({ name, restarts }) => [{ cluster: name }, restarts]),
  },
  {
    name: 'atelier_launcher_plugin_memory_bytes',
    type: 'gauge',
    help: 'Memory use of a plugin, as it reports it.',
    labels: ['cluster'],
    read: (launcher) =>
      launcher?.metrics.clusters
        .filter(({ reports }) => reports > 0)
        .map(({ cluster, memoryBytes }) => [{ cluster }, memoryBytes]),
  },
  {
    name: 'atelier_launcher_plugin_latency_seconds',
    type: 'histogram',
    help: 'Response time of the system that runs the jobs, as the plugin reports it.',
    labels: ['cluster'],
    read: (launcher) =>
      (launcher?.metrics.clusters ?? []).map(({ cluster, latency }) => [
        { cluster },
        { bounds: LATENCY_BUCKETS, ...latency },
      ]),
  },
]
