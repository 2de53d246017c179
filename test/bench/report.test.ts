import t from 'tap'
import { jsonLines } from '../../bench/report/json-lines.ts'
import { middle, ratio, type Result, type Series } from '../../bench/report/result.ts'
import { columns, resultTable, short } from '../../bench/report/table.ts'
import { verdicts } from '../../bench/report/targets.ts'
import { strictly } from '../fixtures/strictly.ts'

const series = (contender: string, rates: readonly number[], cpu?: number): Series => ({
  contender,
  samples: rates.map((perSecond) => ({
    perSecond,
    ...(cpu !== undefined && { cpuMicroseconds: cpu }),
  })),
})
const result: Result = {
  benchmark: 'small-http',
  title: 'small-http: GET',
  unit: 'requests',
  series: [
    series('atelier', [3000, 1500, 2900], 60),
    series('configurable-http-proxy', [1000, 500, 1000], 120),
    series('nginx', [9000, 9000, 8700], 20),
    series('direct', [10_000, 10_000, 10_000]),
  ],
  figures: [],
}
const [ours, theirs, , direct] = result.series

t.test('ratios are calculated within each round, so slow rounds do not matter', async (t) => {
  t.ok(ours && theirs && direct)
  if (!ours || !theirs || !direct) return
  t.equal(ratio(ours, theirs, 'perSecond'), 3)
  t.equal(ratio(ours, theirs, 'cpuMicroseconds'), 0.5)
  t.equal(ratio(ours, direct, 'cpuMicroseconds'), undefined)
  t.equal(ratio(ours, theirs, 'p50Ms'), undefined)
  t.equal(middle(ours, 'perSecond'), 2900)
})

t.test('the table compares Atelier with each contender', async (t) => {
  const [title, head, ...rows] = resultTable(result).trimEnd().split('\n')
  t.equal(title, 'small-http: GET')
  t.match(head, /requests\/s +spread +MiB\/s +p50 ms +p99 ms +CPU µs +our rate +our CPU$/)
  t.equal(rows.length, 4)
  t.match(rows[0], /^ {2}atelier +2900 +±26 % +60$/)
  t.match(rows[1], /^ {2}configurable-http-proxy +1000 +±25 % +120 +3\.00x +0\.50x$/)
  t.match(rows[3], /^ {2}direct +10000 +±0 % +0\.29x$/)
})

t.test('the JSON lines contain the same data', async (t) => {
  const lines = jsonLines(result)
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as object)
  t.equal(lines.length, 4)
  t.match(lines[1], {
    benchmark: 'small-http',
    contender: 'configurable-http-proxy',
    rounds: 3,
    perSecond: 1000,
    ours: { perSecond: 3, cpuMicroseconds: 0.5 },
  })
  t.notHas(lines[0], 'ours')
})

t.test('only targets of benchmarks that ran are checked', async (t) => {
  t.match(
    verdicts([result]),
    strictly([
      { target: /with configurable/, value: 0.5, holds: false },
      { target: /with nginx/, value: 3, holds: true },
    ]),
  )
  t.same(verdicts([]), [])
  const start = (value: number): Result => ({
    ...result,
    benchmark: 'sweep',
    figures: [{ name: 'compared with an array of Slurm', value, unit: 'x' }],
  })
  t.match(verdicts([start(0.5)]), strictly([{ holds: true }]))
  t.match(verdicts([start(0.6)]), strictly([{ holds: false }]))
  t.match(verdicts([start(NaN)]), strictly([{ holds: false }]))
  t.strictSame(
    verdicts([{ ...start(1), figures: [] }]).map(({ holds }) => holds),
    [undefined],
    'not measured',
  )
})

t.test('a regression is a loss against the last release in nearly all rounds', async (t) => {
  const holds = (rates: number[], cpu: number) =>
    verdicts([
      {
        ...result,
        benchmark: 'upload',
        series: [series('atelier', rates, cpu), series('earlier', [100, 100, 50, 100, 100], 10)],
      },
    ]).map((verdict) => verdict.holds)
  t.strictSame(holds([70, 130, 40, 80, 101], 10), [true, true], 'noise')
  t.strictSame(holds([90, 85, 45, 130, 88], 10), [false, true], 'slower')
  t.strictSame(holds([100, 100, 50, 100, 100], 11), [true, false], 'more processor time')
})

t.test('numbers are short and columns line up', async (t) => {
  t.same([0.12345, 1234.5, 12.345, NaN].map(short), ['0.123', '1235', '12.3', '-'])
  t.same(
    columns([
      ['a', '1'],
      ['bcd', '100', '2'],
    ]),
    ['  a      1', '  bcd  100  2'],
  )
})
