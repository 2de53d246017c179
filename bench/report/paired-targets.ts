import { type Result, roundRatios, type Sample, seriesOf, type Verdict } from './result.ts'
import { median, percentile } from './statistics.ts'

/** Two builds of the same code differ by a few percent. */
const REGRESSION = 1.05

/** What the README says about processor time. Its word "about" allows a fifth more. */
const CLAIMS = [
  { benchmark: 'small-http', one: 'atelier', other: 'configurable-http-proxy', most: 0.4 },
  { benchmark: 'small-http', one: 'atelier', other: 'nginx', most: 7.2 },
  { benchmark: 'hops-http', one: 'two-hops', other: 'atelier', most: 4 },
] as const

/** Judges the costs that each round has measured for two contenders: against the README's claims, and the last release. */
export function pairedVerdicts(result: Result): readonly Verdict[] {
  const { benchmark, series, timesOverEarlier } = result
  const ratios = (one: string, other: string, metric: keyof Sample) => {
    const [mine, theirs] = [seriesOf(result, one), seriesOf(result, other)]
    return mine && theirs ? roundRatios(mine, theirs, metric) : []
  }
  const judge = (what: string, rounds: readonly number[], most = REGRESSION) =>
    beyondSpread(`${benchmark}: ${what}, at most ${most}`, rounds, most)
  const claims = CLAIMS.filter((claim) => claim.benchmark === benchmark).map(
    ({ one, other, most }) =>
      judge(`CPU of ${one} compared with ${other}`, ratios(one, other, 'cpuMicroseconds'), most),
  )
  const regressions = series
    .filter(({ contender }) => contender.endsWith('earlier'))
    .flatMap(({ contender: earlier }) => {
      const ours = earlier.replace('earlier', 'atelier')
      return [
        judge(`time of ${ours} compared with ${earlier}`, ratios(earlier, ours, 'perSecond')),
        judge(`CPU of ${ours} compared with ${earlier}`, ratios(ours, earlier, 'cpuMicroseconds')),
      ]
    })
  const starts = timesOverEarlier ? [judge('time compared with earlier', timesOverEarlier)] : []
  return [...claims, ...regressions, ...starts]
}

/** A cost misses its limit only if more than three quarters of the rounds exceed it, so that noise decides nothing. */
function beyondSpread(target: string, rounds: readonly number[], most: number): Verdict {
  if (rounds.length === 0) return { target, unit: 'x', value: undefined, holds: undefined }
  return { target, unit: 'x', value: median(rounds), holds: percentile(rounds, 25) <= most }
}
