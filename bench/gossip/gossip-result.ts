import type { Cell, Figure, Grid } from '../report/result.ts'
import { median } from '../report/statistics.ts'
import type { ClusterMeasurements } from './measurements.ts'
import { memberlistArithmetic, suspicionAfter } from './memberlist-formulas.ts'
import type { Spread } from './sightings.ts'

const COLUMNS = [
  'death: first',
  'death: all',
  'news: all',
  'leave: all',
  'join: all',
  'false deaths',
  'in pauses',
  'in loss',
  'CPU %',
  'sent B/s',
]

/** Creates a grid per cluster size: median and worst times in ms, and the cost of an idle member. */
export function measuredGrids(measured: readonly ClusterMeasurements[]): readonly Grid[] {
  const sizes = [...new Set(measured.map(({ size }) => size))]
  return sizes.map((size) => ({
    title: `${size} members, measured (ms as p50/max)`,
    columns: COLUMNS,
    rows: measured
      .filter((each) => each.size === size)
      .map((each) => ({
        name: each.contender,
        cells: [
          cell(each.deaths, ({ first }) => first),
          ...[each.deaths, each.news, each.departures, each.arrivals].map((spreads) =>
            cell(spreads, ({ last }) => last),
          ),
          each.falseDeaths,
          each.falseDeathsInPauses,
          each.falseDeathsInLoss,
          each.cpuPercent,
          each.sentPerSecond,
        ],
      })),
  }))
}

/** Calculates the times for these sizes from memberlist's documented defaults. */
export function documentedGrid(sizes: readonly number[]): Grid {
  return {
    title: "memberlist's documented LAN defaults, by its formulas: arithmetic, not measured",
    columns: [
      'detection s, expected',
      'suspicion s, least',
      '1 confirmation',
      'none',
      'retransmits',
      'push/pull s',
    ],
    rows: sizes.map((size) => {
      const figures = memberlistArithmetic(size)
      return {
        name: `${size} members`,
        cells: [
          figures.expectedDetection,
          figures.suspicionMin,
          suspicionAfter(1, figures),
          figures.suspicionMax,
          figures.retransmits,
          figures.pushPullPeriod,
        ],
      }
    }),
  }
}

/**
 * Returns the figures for the targets, measured with Atelier's default timing. A figure that lacks a measurement is NaN,
 * which meets no target.
 */
export function judgedFigures(measured: readonly ClusterMeasurements[]): readonly Figure[] {
  const ours = measured
    .filter(({ contender }) => contender === 'atelier')
    .toSorted((a, b) => a.size - b.size)
  const [smallest, largest] = [ours[0], ours.at(-1)]
  const peerOf = (one: ClusterMeasurements) =>
    measured.find(({ contender, size }) => contender === 'memberlist' && size === one.size)
  return [
    {
      name: 'false deaths beyond those of memberlist, at the worst size',
      value: worst(ours.map((one) => one.falseDeaths - (peerOf(one)?.falseDeaths ?? NaN))),
      unit: 'deaths',
    },
    {
      name: 'death seen by all compared with memberlist, at the worst size',
      value: worst(ours.map((one) => seenByAll(one) / seenByAll(peerOf(one)))),
      unit: 'x',
    },
    {
      name: 'CPU of a member, largest cluster compared with smallest',
      value: (largest?.cpuPercent ?? NaN) / (smallest?.cpuPercent ?? NaN),
      unit: 'x',
    },
    {
      name: 'CPU of a member in the largest cluster',
      value: largest?.cpuPercent ?? NaN,
      unit: '%',
    },
    { name: 'sent by a member of it', value: largest?.sentPerSecond ?? NaN, unit: 'B/s' },
  ]
}

function worst(values: readonly number[]): number {
  return values.length === 0 ? NaN : Math.max(...values)
}

function seenByAll(cluster: ClusterMeasurements | undefined): number {
  return median(cluster?.deaths.map(({ last }) => last) ?? [])
}

function cell(spreads: readonly Spread[], valueOf: (spread: Spread) => number): Cell | undefined {
  if (spreads.length === 0) return undefined
  const values = spreads.map(valueOf)
  return { p50: median(values), max: Math.max(...values) }
}
