import type { Space } from '../../system/files/free-space.ts'
import type { TaskRecord } from '../../system/task.ts'
import { by, type Metric } from './metric.ts'

/** The data for metrics of background tasks and of resources that can run out. */
export interface UpkeepSource {
  readonly tasks: readonly TaskRecord[]
  /** File systems by purpose. */
  readonly spaces: ReadonlyMap<string, Space>
  /** Expiry times of certificates in ms since 1970, by purpose. */
  readonly certificates: Readonly<Record<string, number>>
  readonly wrongSecrets: Readonly<Record<string, number>>
}

/** Metrics of things that administrators need to maintain. */
export const UPKEEP_METRICS: readonly Metric<UpkeepSource>[] = [
  {
    name: 'atelier_task_runs_total',
    type: 'counter',
    help: 'Number of runs of each background task.',
    labels: ['task'],
    read: ({ tasks }) => tasks.map(({ name, runs }) => [{ task: name }, runs]),
  },
  {
    name: 'atelier_task_failures_total',
    type: 'counter',
    help: 'Number of failed runs of a task. Failed runs are retried.',
    labels: ['task'],
    read: ({ tasks }) => tasks.map(({ name, failures }) => [{ task: name }, failures]),
  },
  {
    name: 'atelier_task_late_seconds',
    type: 'gauge',
    help: "Delay of a task's next successful run beyond its period. A few seconds are normal, minutes are not.",
    labels: ['task'],
    read: ({ tasks }) => tasks.map(({ name, late }) => [{ task: name }, late / 1000]),
  },
  {
    name: 'atelier_wrong_secrets_total',
    type: 'counter',
    help: 'Failed sign-ins with a password or link (sign-in), and requests with an invalid API token (token).',
    labels: ['kind'],
    read: ({ wrongSecrets }) => by('kind', wrongSecrets),
  },
  {
    name: 'atelier_disk_size_bytes',
    type: 'gauge',
    help: 'Size of the file system that contains data.directory (data) or job output (job-output).',
    labels: ['folder'],
    read: ({ spaces }) => [...spaces].map(([folder, { size }]) => [{ folder }, size]),
  },
  {
    name: 'atelier_disk_free_bytes',
    type: 'gauge',
    help: 'Free space on this file system. File systems that do not respond are omitted.',
    labels: ['folder'],
    read: ({ spaces }) => [...spaces].map(([folder, { free }]) => [{ folder }, free]),
  },
  {
    name: 'atelier_certificate_expiry_timestamp_seconds',
    type: 'gauge',
    help: 'Expiry time of a certificate in seconds since 1970: for browsers (server) or for other nodes (peer).',
    labels: ['certificate'],
    read: ({ certificates }) =>
      Object.entries(certificates).map(([certificate, end]) => [{ certificate }, end / 1000]),
  },
]
