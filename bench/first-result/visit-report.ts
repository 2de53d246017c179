import type { Figure, Grid } from '../report/result.ts'
import { median } from '../report/statistics.ts'
import { type Ide, TITLES } from './host.ts'
import { MOMENTS } from './user-steps.ts'
import type { Visit } from './visit.ts'

/** A first visit has an empty browser profile and an empty home. A returning user has kept both. */
export const KINDS = ['first visit', 'returning user'] as const

/** A kind of visit. */
export type Kind = (typeof KINDS)[number]

/** The visits of one kind to one contender, one for each round. */
export interface VisitSeries {
  readonly ide: Ide
  readonly kind: Kind
  readonly host: string
  readonly visits: readonly Visit[]
}

const MB = 1e6

/** Returns Atelier's times and downloads relative to those of its peers, and its downloads. */
export function visitFigures(all: readonly VisitSeries[]): readonly Figure[] {
  const ours = all.filter(({ host }) => host === 'atelier')
  const meters = { time: total, download: (visit?: Visit) => visit?.ideBytes ?? NaN }
  const ratios = ours.flatMap(({ ide, kind, visits }) =>
    all
      .filter((peer) => peer.ide === ide && peer.kind === kind && peer.host !== 'atelier')
      .flatMap((peer) =>
        Object.entries(meters).map(([what, meter]) => ({
          name: `${TITLES[ide]}, ${kind}: ${what} compared with ${peer.host}`,
          value: median(visits.map((each, round) => meter(each) / meter(peer.visits[round]))),
          unit: 'x',
        })),
      ),
  )
  const firstVisits = ours.filter(({ kind }) => kind === 'first visit').flatMap((s) => s.visits)
  const megabytes = (name: string, bytes: readonly number[]) => ({
    name: `${name}: downloaded`,
    value: median(bytes) / MB,
    unit: 'MB',
  })
  return [
    ...ratios,
    megabytes(
      'home page',
      firstVisits.map(({ homeBytes }) => homeBytes),
    ),
    ...ours.map(({ ide, kind, visits }) =>
      megabytes(
        `${TITLES[ide]}, ${kind}`,
        visits.map(({ ideBytes }) => ideBytes),
      ),
    ),
  ]
}

/** Returns a table for each IDE that shows where the time goes. */
export function visitGrids(all: readonly VisitSeries[]): readonly Grid[] {
  const columns: readonly (readonly [string, (visit: Visit) => number])[] = [
    ...MOMENTS.map((moment) => [moment, ({ seconds }: Visit) => seconds[moment]] as const),
    ['browser CPU', ({ cpuSeconds }) => cpuSeconds.browser],
    ['IDE CPU', ({ cpuSeconds }) => cpuSeconds.ide],
    ['home MB', ({ homeBytes }) => homeBytes / MB],
    ['IDE MB', ({ ideBytes }) => ideBytes / MB],
  ]
  return [...new Set(all.map(({ ide }) => ide))].map((ide) => {
    const series = all.filter((each) => each.ide === ide)
    return {
      title: `${TITLES[ide]}: seconds after the click, medians of ${series[0]?.visits.length}`,
      columns: [...columns.map(([name]) => name), 'fastest', 'slowest'],
      rows: series.map(({ kind, host, visits }) => ({
        name: `${kind}, ${host}`,
        cells: [
          ...columns.map(([, valueOf]) => median(visits.map(valueOf))),
          Math.min(...visits.map(total)),
          Math.max(...visits.map(total)),
        ],
      })),
    }
  })
}

function total(visit: Visit | undefined): number {
  return visit?.seconds['first output'] ?? NaN
}
