import t from 'tap'
import { documentedGrid, judgedFigures, measuredGrids } from '../../bench/gossip/gossip-result.ts'
import type { ClusterMeasurements } from '../../bench/gossip/measurements.ts'
import { memberlistArithmetic, suspicionAfter } from '../../bench/gossip/memberlist-formulas.ts'
import { parseReport, type Sighting } from '../../bench/gossip/reports.ts'
import { falseDeaths, seesAlive, spreadOf } from '../../bench/gossip/sightings.ts'
import { jsonLines } from '../../bench/report/json-lines.ts'
import type { Result } from '../../bench/report/result.ts'
import { resultTable } from '../../bench/report/table.ts'
import { verdicts } from '../../bench/report/targets.ts'
import { strictly } from '../fixtures/strictly.ts'

const saw = (name: string, state: Sighting['state'], at: number): Sighting => ({
  type: 'saw',
  name,
  state,
  version: '0.1.0',
  at,
})
const measured = (changed: Partial<ClusterMeasurements> = {}): ClusterMeasurements => ({
  contender: 'atelier',
  size: 3,
  deaths: [
    { first: 2000, last: 2100 },
    { first: 3000, last: 3500 },
    { first: 2500, last: 2600 },
  ],
  news: [{ first: 10, last: 20 }],
  departures: [],
  arrivals: [{ first: 30, last: 40 }],
  cpuPercent: 1.5,
  sentPerSecond: 400,
  falseDeaths: 0,
  falseDeathsInPauses: 0,
  falseDeathsInLoss: 0,
  ...changed,
})
const resultOf = (clusters: readonly ClusterMeasurements[]): Result => ({
  benchmark: 'gossip',
  title: 'gossip',
  unit: 'members',
  series: [],
  figures: judgedFigures(clusters),
  grids: measuredGrids(clusters),
})

t.test(
  'news has spread when all observers see it, and earlier sightings do not count',
  async (t) => {
    const isGone = ({ name, state }: Sighting) => name === 'x' && state === 'gone'
    const one = [saw('x', 'gone', 90), saw('x', 'alive', 95), saw('x', 'gone', 130)]
    const two = [saw('y', 'gone', 110), saw('x', 'gone', 150), saw('x', 'gone', 170)]
    t.same(spreadOf([one, two], 100, isGone), { first: 30, last: 50 })
    t.equal(spreadOf([one, two, [saw('x', 'suspect', 120)]], 100, isGone), undefined)
    t.equal(spreadOf([], 100, isGone), undefined)
    t.same(spreadOf([[saw('x', 'gone', 100)]], 100.7, isGone), { first: 0, last: 0 })
  },
)

t.test('the last sighting of a member decides if it counts as alive', async (t) => {
  const seen = [saw('x', 'alive', 1), saw('y', 'alive', 2), saw('x', 'suspect', 3)]
  t.notOk(seesAlive(seen, ['x', 'y']))
  t.ok(seesAlive(seen, ['y']))
  t.ok(seesAlive([...seen, saw('x', 'alive', 4)], ['x', 'y']))
  t.notOk(seesAlive(seen, ['y', 'z']), 'a member without sightings does not')
})

t.test('a false death counts once for each observer that reports it', async (t) => {
  const observers = [
    [saw('x', 'gone', 1), saw('dead', 'gone', 2)],
    [saw('x', 'gone', 1), saw('y', 'suspect', 2)],
  ]
  t.equal(falseDeaths(observers, ['x', 'y']), 2)
  t.equal(falseDeaths(observers, ['y']), 0)
})

t.test('an invalid report line is an error', async (t) => {
  t.same(parseReport('{"type":"meta","at":1.5}'), { type: 'meta', at: 1.5 })
  t.throws(() => parseReport('{"type":"other","at":1}'), /no report of a member/)
  t.throws(() => parseReport('{"type":"meta"}'), /no report of a member/)
  t.throws(() => parseReport('panic: no'))
})

t.test("memberlist's formulas match its documentation", async (t) => {
  const near = (value: number, expected: number, what: string) =>
    t.ok(Math.abs(value - expected) < 0.01, `${what}: ${value}, not ${expected}`)
  const cases = [
    { size: 3, confirmations: 0, least: 4, longest: 4, retransmits: 4, pushPull: 30 },
    { size: 4, confirmations: 2, least: 4, longest: 24, retransmits: 4, pushPull: 30 },
    { size: 10, confirmations: 2, least: 4, longest: 24, retransmits: 8, pushPull: 30 },
    { size: 32, confirmations: 2, least: 6.02, longest: 36.12, retransmits: 8, pushPull: 30 },
    { size: 50, confirmations: 2, least: 6.8, longest: 40.78, retransmits: 8, pushPull: 60 },
    { size: 100, confirmations: 2, least: 8, longest: 48, retransmits: 12, pushPull: 90 },
  ]
  for (const { size, confirmations, least, longest, retransmits, pushPull } of cases) {
    const figures = memberlistArithmetic(size)
    t.match(figures, { confirmations, retransmits, pushPullPeriod: pushPull }, `${size} members`)
    near(figures.suspicionMin, least, `least suspicion of ${size}`)
    near(figures.suspicionMax, longest, `longest suspicion of ${size}`)
    near(figures.expectedDetection, 1.582 + least, `detection of ${size}`)
    t.equal(suspicionAfter(0, figures), figures.suspicionMax)
    near(suspicionAfter(confirmations, figures), least, `confirmed suspicion of ${size}`)
  }
  near(suspicionAfter(1, memberlistArithmetic(10)), 24 - (Math.log(2) / Math.log(3)) * 20, 'one')
})

t.test('each cluster size has its own grid in the table and the JSON lines', async (t) => {
  const result = resultOf([
    measured(),
    measured({ contender: 'memberlist' }),
    measured({ size: 50 }),
  ])
  t.match(
    result.grids?.map(({ title, rows }) => [title, rows.length]),
    strictly([
      [/^3 members, measured/, 2],
      [/^50 members, measured/, 1],
    ]),
  )
  const table = resultTable(result)
  t.match(table, /death: first +death: all +news: all +leave: all/)
  t.match(table, /atelier +2500\/3000 +2600\/3500 +20\/20 +- +40\/40 +0 +0 +0 +1\.5 +400\n/)
  const lines = jsonLines(result).trimEnd().split('\n')
  t.match(JSON.parse(lines.at(-1) ?? ''), {
    benchmark: 'gossip',
    grid: /^50 members/,
    contender: 'atelier',
    'death: all': { p50: 2600, max: 3500 },
    'sent B/s': 400,
  })
})

t.test('documented values of memberlist are marked as not measured', async (t) => {
  const { title, rows } = documentedGrid([3, 50])
  t.match(title, /arithmetic, not measured/)
  t.match(rows, strictly([{ name: '3 members' }, { name: '50 members' }]))
})

t.test('targets compare deaths with memberlist, and CPU time between sizes', async (t) => {
  const after = (last: number) => [{ first: 0, last }]
  const judge = (...clusters: ClusterMeasurements[]) =>
    verdicts([resultOf(clusters)]).map(({ value, holds }) => [value, holds])
  const small = [measured(), measured({ contender: 'memberlist', deaths: after(5200) })]
  const peer = measured({ contender: 'memberlist', size: 50, deaths: after(8000) })
  t.strictSame(judge(measured({ size: 50, deaths: after(2000), cpuPercent: 3 }), peer, ...small), [
    [0, true],
    [0.5, true],
    [2, true],
  ])
  t.strictSame(judge(...small, measured({ size: 50, deaths: after(9000), cpuPercent: 6 }), peer), [
    [0, true],
    [1.125, false],
    [4, false],
  ])
  t.strictSame(judge(measured())[0], [NaN, false], 'without memberlist')
  const hasty = [
    measured({ falseDeaths: 3 }),
    measured({ contender: 'memberlist', falseDeaths: 2 }),
  ]
  const large = [measured({ size: 50 }), { ...peer, falseDeaths: 90 }]
  t.strictSame(judge(...hasty, ...large)[0], [1, false], 'one size does not make up for another')
  t.strictSame(judge(peer), [
    [NaN, false],
    [NaN, false],
    [NaN, false],
  ])
})
