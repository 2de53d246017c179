import '@mantine/charts/styles.css'
import { AreaChart } from '@mantine/charts'
import { Title } from '@mantine/core'
import { useId, type ReactNode } from 'react'
import type { SeriesJson } from '../../api/admin/dashboard-json.ts'
import { formatMoment } from '../format/format-moment.ts'
import { FinePrint } from '../shell/texts.ts'
import styles from './admin.module.css'
import {
  chartPoints,
  chartWords,
  drawnLines,
  highest,
  type ChartShape,
  type Line,
} from './chart-points.ts'
import { timeTicks, valueTicks } from './chart-ticks.ts'

const HEIGHT_PX = 150
const DAY_MS = 86_400_000

/** A chart of the cluster over time, with a description in words. */
export function ClusterChart({
  shape,
  series,
  now,
}: {
  shape: ChartShape
  series: SeriesJson
  now: number
}): ReactNode {
  const id = useId()
  const points = chartPoints(series, shape.lines)
  const [from, to] = [Date.parse(series.from), Date.parse(series.to)]
  const ticks = valueTicks(highest(points), shape.unit)
  const drawn = drawnLines(points, shape.lines)
  const isStack = drawn.length > 1
  const words = chartWords(points, shape, (ms) => formatMoment(ms, now))
  return (
    <figure className={styles['figure']} aria-labelledby={id}>
      <Title order={3} size="h5" id={id}>
        {shape.title}
      </Title>
      {shape.lines.length > 1 && <Legend lines={drawn} />}
      {/* The caption below says the same in words. */}
      <div aria-hidden>
        <AreaChart
          h={HEIGHT_PX}
          type="stacked"
          data={points.map(({ ms, values }) => ({ ms, ...Object.fromEntries(values.entries()) }))}
          dataKey="ms"
          series={drawn.map(({ index, label, color }) => ({
            name: String(index),
            label,
            color,
          }))}
          valueFormatter={shape.format}
          curveType="linear"
          withDots={points.length === 1}
          withGradient={false}
          // In a stack, the outline of a value of 0 would look like a value.
          fillOpacity={isStack ? 0.75 : 0.35}
          strokeWidth={isStack ? 0 : 2}
          connectNulls={false}
          accessibilityLayer={false}
          textColor="var(--mantine-color-text)"
          gridColor="var(--atelier-line)"
          areaChartProps={{ margin: { top: 8 } }}
          yAxisProps={{
            width: 72,
            domain: [0, ticks.at(-1) ?? 1],
            ticks: [...ticks],
            // A label with a plain space would wrap into its neighbour.
            tickFormatter: (value: number) => shape.format(value).replace(' ', '\u00a0'),
            interval: 0,
          }}
          xAxisProps={{
            type: 'number',
            scale: 'time',
            domain: [from, to],
            ticks: [...timeTicks(from, to)],
            minTickGap: 8,
            tickFormatter: (ms: number) => tick(ms, to - from),
          }}
          tooltipProps={{ labelFormatter: (ms) => formatMoment(Number(ms), now) }}
          areaProps={{ isAnimationActive: false }}
        />
      </div>
      <FinePrint component="figcaption" mt={6}>
        {words}
      </FinePrint>
    </figure>
  )
}

function Legend({ lines }: { lines: readonly Line[] }): ReactNode {
  return (
    <div className={styles['legend']} aria-hidden>
      {lines.map(({ label, color }) => (
        <span key={label}>
          <span className={styles['swatch']} style={{ background: color }} />
          {label}
        </span>
      ))}
    </div>
  )
}

// The short form of `formatMoment` that fits under an axis.
function tick(ms: number, spanMs: number): string {
  const date = new Date(ms)
  return spanMs > DAY_MS
    ? date.toLocaleDateString([], { day: 'numeric', month: 'short' })
    : date.toLocaleTimeString([], { hour: 'numeric', minute: '2-digit' })
}
