import type { ContenderName } from '../contenders/contender.ts'
import { type Figure, middle, ratio, type Series } from '../report/result.ts'

/** The contenders and figures of a benchmark that does not use the default contenders. */
export interface Compared {
  readonly contenders: readonly ContenderName[]
  /** Calculates figures from the measurements. */
  readonly figures: (series: readonly Series[]) => readonly Figure[]
}

/** Compares one node with two nodes in a row, with JupyterHub's proxy, and with a node of the earlier commit. */
export const HOPS: Compared = {
  contenders: ['atelier', 'two-hops', 'configurable-http-proxy', 'earlier'],
  figures: hopFigures,
}

/** Returns the ratios of throughput and CPU cost for each pair of contenders that the run has measured. */
export function hopFigures(series: readonly Series[]): readonly Figure[] {
  return [
    ...comparison(series, 'two hops compared with one', 'two-hops', 'atelier'),
    ...comparison(
      series,
      'two hops compared with configurable-http-proxy',
      'two-hops',
      'configurable-http-proxy',
    ),
    ...comparison(series, 'two floors compared with one', 'two-floors', 'floor'),
    ...comparison(series, 'one hop compared with earlier', 'atelier', 'earlier'),
  ]
}

/** Returns the ratios of rate and CPU cost of two contenders, if the run has measured both. */
export function comparison(
  series: readonly Series[],
  what: string,
  one: ContenderName,
  other: ContenderName,
): readonly Figure[] {
  const [mine, theirs] = [one, other].map((name) =>
    series.find(({ contender }) => contender === name),
  )
  if (mine === undefined || theirs === undefined) return []
  const value = (metric: 'perSecond' | 'cpuMicroseconds') => ratio(mine, theirs, metric) ?? NaN
  return [
    { name: `${what}: rate`, value: value('perSecond'), unit: 'x' },
    { name: `${what}: CPU`, value: value('cpuMicroseconds'), unit: 'x' },
  ]
}

/** Compares sessions behind agents with the same sessions on sockets of the node. */
export const REMOTE: Compared = {
  contenders: ['atelier', 'remote'],
  figures: (series) => [
    ...comparison(series, 'through an agent', 'remote', 'atelier'),
    ...series.flatMap((each) => {
      const agent = middle(each, 'agentMicroseconds')
      const all = middle(each, 'cpuMicroseconds') ?? NaN
      if (agent === undefined) return []
      return [
        { name: 'CPU of the node', value: all - agent, unit: 'µs' },
        { name: 'CPU of the agent', value: agent, unit: 'µs' },
      ]
    }),
  ],
}

/** The contenders of plain requests and transfers. */
export const PROXIES: Compared = {
  contenders: ['atelier', 'earlier', 'configurable-http-proxy', 'nginx', 'direct'],
  figures: () => [],
}
