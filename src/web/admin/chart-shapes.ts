import { formatBytes } from '../../system/formats/format-usage.ts'
import type { ChartShape } from './chart-points.ts'

/** Formats a count; an average may have one decimal. */
export function formatAmount(value: number): string {
  return Number(value.toFixed(1)).toLocaleString()
}

export const CHARTS: readonly ChartShape[] = [
  {
    title: 'Sessions',
    unit: 'count',
    format: formatAmount,
    lines: [
      { label: 'Active', color: 'var(--atelier-good)', of: (sample) => sample.sessionsActive },
      { label: 'Idle', color: 'var(--atelier-quiet)', of: (sample) => sample.sessionsIdle },
      {
        label: 'Starting or stopping',
        color: 'var(--atelier-busy)',
        of: (sample) => sample.sessionsStarting + sample.sessionsStopping,
      },
      { label: 'Lost', color: 'var(--atelier-bad)', of: (sample) => sample.sessionsLost },
    ],
  },
  {
    title: 'Jobs',
    unit: 'count',
    format: formatAmount,
    lines: [
      { label: 'Running', color: 'var(--atelier-good)', of: (sample) => sample.jobsRunning },
      { label: 'Waiting', color: 'var(--atelier-busy)', of: (sample) => sample.jobsPending },
      { label: 'Suspended', color: 'var(--atelier-warn)', of: (sample) => sample.jobsSuspended },
      { label: 'Lost', color: 'var(--atelier-bad)', of: (sample) => sample.jobsLost },
    ],
  },
  {
    title: 'Active users',
    unit: 'count',
    format: formatAmount,
    lines: [{ label: 'Users', color: 'var(--atelier-busy)', of: (sample) => sample.users }],
  },
  {
    title: 'Nodes alive',
    unit: 'count',
    format: formatAmount,
    lines: [{ label: 'Nodes', color: 'var(--atelier-good)', of: (sample) => sample.nodes }],
  },
  {
    title: 'Processors in use',
    unit: 'processors',
    format: formatAmount,
    lines: [
      {
        label: 'By sessions',
        color: 'var(--atelier-good)',
        of: (sample) => sample.sessionCpuPercent / 100,
      },
      {
        label: 'By jobs',
        color: 'var(--atelier-busy)',
        of: (sample) => sample.jobCpuPercent / 100,
      },
    ],
  },
  {
    title: 'Memory in use',
    unit: 'bytes',
    format: formatBytes,
    lines: [
      {
        label: 'By sessions',
        color: 'var(--atelier-good)',
        of: (sample) => sample.sessionMemoryBytes,
      },
      { label: 'By jobs', color: 'var(--atelier-busy)', of: (sample) => sample.jobMemoryBytes },
    ],
  },
]
