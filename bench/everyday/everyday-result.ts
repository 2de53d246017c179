import type { Result } from '../report/result.ts'
import { median } from '../report/statistics.ts'
import type { Interface } from './feature.ts'

/** The times of one feature at one size through one interface, in ms. */
export interface Row {
  readonly name: string
  readonly size: number
  readonly unit: string
  readonly through: Interface
  readonly plainTool: string
  readonly target: number | undefined
  readonly rounds: readonly { readonly ours: number; readonly plain: number }[]
}

/** Returns one table, with the worst ratio first. */
export function everydayResult(seed: number, rows: readonly Row[]): Result {
  const ranked = rows
    .map((row) => ({
      ...row,
      title: `${row.name}, ${row.size.toLocaleString('en')} ${row.unit}, ${row.through} (${row.plainTool})`,
      ratio: median(row.rounds.map(({ ours, plain }) => ours / plain)),
    }))
    .toSorted((a, b) => b.ratio - a.ratio)
  const grid = {
    title: 'feature, size, interface (plain tool)',
    columns: ['ratio', 'ms', 'plain ms'],
    rows: ranked.map(({ title, ratio, rounds }) => ({
      name: title,
      cells: [
        ratio,
        median(rounds.map(({ ours }) => ours)),
        median(rounds.map(({ plain }) => plain)),
      ],
    })),
  }
  const verdicts = ranked.flatMap(({ title, ratio, target }) =>
    target === undefined
      ? []
      : {
          target: `${title}: at most ${target} times`,
          value: ratio,
          unit: 'x',
          holds: ratio <= target,
        },
  )
  const title = `everyday: BENCH_SEED=${seed}`
  return {
    benchmark: 'everyday',
    title,
    unit: '',
    series: [],
    figures: [],
    grids: [grid],
    verdicts,
  }
}
