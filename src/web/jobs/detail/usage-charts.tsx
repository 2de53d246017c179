import '@mantine/charts/styles.css'
import { AreaChart } from '@mantine/charts'
import type { ReactNode } from 'react'
import type { JobView } from '../../api/job-view.ts'
import { formatElapsed } from '../../../system/formats/format-duration.ts'
import { formatBytes, formatPercent } from '../../../system/formats/format-usage.ts'
import { Hint } from '../../shell/texts.ts'
import { timeAxis, valueAxis } from './chart-axis.ts'
import styles from './job.module.css'
import { cpuWords, memoryWords, type UsagePoint } from './usage-points.ts'

const HEIGHT_PX = 110

/** The CPU and memory usage of a job over time, each with its limit and a description in words. */
export function UsageCharts({
  points,
  limits,
}: {
  points: readonly UsagePoint[]
  limits: JobView['limits']
}): ReactNode {
  const { cpus, memoryBytes } = limits
  return (
    <>
      <UsageChart
        points={points}
        what={{ name: 'cpuPercent', label: 'CPU', base: 10 }}
        color="var(--atelier-busy)"
        limit={cpus === null ? null : cpus * 100}
        format={formatPercent}
        words={cpuWords(points, cpus)}
      />
      <UsageChart
        points={points}
        what={{ name: 'memoryBytes', label: 'Memory', base: 2 }}
        color="var(--atelier-good)"
        limit={memoryBytes}
        format={formatBytes}
        words={memoryWords(points, memoryBytes)}
      />
    </>
  )
}

function UsageChart({
  points,
  what,
  color,
  limit,
  format,
  words,
}: {
  points: readonly UsagePoint[]
  what: {
    readonly name: 'cpuPercent' | 'memoryBytes'
    readonly label: string
    readonly base: 2 | 10
  }
  color: string
  limit: number | null
  format: (value: number) => string
  /** The description of the chart; null if there is no data. */
  words: string | null
}): ReactNode {
  if (words === null) return null
  const most = Math.max(...points.map((point) => point[what.name] ?? 0))
  const values = valueAxis(most, limit, what.base)
  const times = timeAxis(points.at(-1)?.ms ?? 0)
  return (
    <figure className={styles['figure']}>
      {/* The caption below says the same in words. */}
      <div aria-hidden>
        <AreaChart
          h={HEIGHT_PX}
          data={points.map((point) => ({ ...point }))}
          dataKey="ms"
          series={[{ name: what.name, label: what.label, color }]}
          valueFormatter={format}
          curveType="linear"
          withDots={false}
          accessibilityLayer={false}
          textColor="var(--mantine-color-text)"
          yAxisProps={{ width: 68, domain: [0, values.top], ticks: [...values.ticks] }}
          xAxisProps={{
            type: 'number',
            domain: [0, times.top],
            ticks: [...times.ticks],
            tickFormatter: (ms: number) => formatElapsed(ms).replace(/ 0 (?:s|min)$/, ''),
          }}
          tooltipProps={{ labelFormatter: (ms) => formatElapsed(Number(ms)) }}
          areaProps={{ isAnimationActive: false }}
          {...(limit !== null && {
            referenceLines: [{ y: limit, label: 'limit', color: 'var(--atelier-bad)' }],
          })}
        />
      </div>
      <Hint component="figcaption">{words}</Hint>
    </figure>
  )
}
