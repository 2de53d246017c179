import { Title } from '@mantine/core'
import { Suspense, type ReactNode } from 'react'
import { useJobUsage } from '../../api/job-queries.ts'
import type { JobView } from '../../api/job-view.ts'
import { partLater } from '../../shell/load-later.tsx'
import styles from './job.module.css'
import { usagePoints } from './usage-points.ts'

// Loaded on demand, because the chart library is large.
const UsageCharts = partLater(async () => (await import('./usage-charts.tsx')).UsageCharts)

/** The usage of a job over time; empty until there are two samples to draw a line between. */
export function UsageSection({ job }: { job: JobView }): ReactNode {
  const { data: samples = [] } = useJobUsage(job)
  if (job.startedAt === null || samples.length < 2) return null
  return (
    <div>
      <Title order={2} size="h4" mb="xs">
        Usage
      </Title>
      <div className={styles['usage']}>
        <Suspense fallback={null}>
          <UsageCharts points={usagePoints(samples, job.startedAt)} limits={job.limits} />
        </Suspense>
      </div>
    </div>
  )
}
