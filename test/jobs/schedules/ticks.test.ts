import { fc, runs } from '../../fixtures/properties.ts'
import t from 'tap'
import { latestTick, tickAfter, timingProblem } from '../../../src/jobs/schedules/ticks.ts'

/** Returns the next `count` scheduled times after a time. Omits seconds that are zero. */
function ticks(cron: string, timeZone: string, after: string, count: number): string[] {
  const found: string[] = []
  let time = new Date(after)
  while (found.length < count) {
    const next = tickAfter({ cron, timeZone }, time)
    if (next === null) break
    found.push(next.toISOString().replace(':00.000Z', 'Z').replace('.000Z', 'Z'))
    time = next
  }
  return found
}

const BERLIN = 'Europe/Berlin'
const TABLE: readonly (readonly [
  says: string,
  cron: string,
  zone: string,
  after: string,
  expected: string[],
])[] = [
  [
    'a daily schedule uses the time of its time zone',
    '30 6 * * *',
    'Asia/Kolkata',
    '2026-01-01T01:00:00Z',
    ['2026-01-02T01:00Z', '2026-01-03T01:00Z'],
  ],
  [
    'the current time is not the next scheduled time',
    '*/5 * * * *',
    'UTC',
    '2026-01-01T00:05:00Z',
    ['2026-01-01T00:10Z'],
  ],
  [
    'an expression with six fields starts with seconds',
    '*/20 * * * * *',
    'UTC',
    '2026-01-01T00:00:01.5Z',
    ['2026-01-01T00:00:20Z', '2026-01-01T00:00:40Z', '2026-01-01T00:01Z'],
  ],
  [
    'weekdays use the time zone of the schedule',
    '0 0 * * MON',
    'Pacific/Auckland',
    '2026-06-01T00:00:00Z',
    ['2026-06-07T12:00Z', '2026-06-14T12:00Z'],
  ],
  [
    'if a day of the month and a weekday are given, either matches, as in cron',
    '0 0 13 * FRI',
    'UTC',
    '2026-11-09T00:00:00Z',
    ['2026-11-13T00:00Z', '2026-11-20T00:00Z', '2026-11-27T00:00Z', '2026-12-04T00:00Z'],
  ],
  [
    'if the day field begins with a star, the day and the weekday must both match, as in cron',
    '0 9 */2 * 1',
    'UTC',
    '2026-11-01T00:00:00Z',
    ['2026-11-09T09:00Z', '2026-11-23T09:00Z', '2026-12-07T09:00Z', '2026-12-21T09:00Z'],
  ],
  [
    'if the weekday field begins with a star, both must match too',
    '0 9 13 * */5',
    'UTC',
    '2026-11-01T00:00:00Z',
    ['2026-11-13T09:00Z', '2026-12-13T09:00Z', '2027-06-13T09:00Z'],
  ],
  [
    'a name such as @weekly replaces the five fields',
    '@weekly',
    BERLIN,
    '2026-11-04T00:00:00Z',
    ['2026-11-07T23:00Z', '2026-11-14T23:00Z'],
  ],
  [
    'the last day of the month',
    '0 12 L * *',
    'UTC',
    '2028-02-01T00:00:00Z',
    ['2028-02-29T12:00Z', '2028-03-31T12:00Z'],
  ],
  [
    '29 February matches only in leap years',
    '0 0 29 2 *',
    'UTC',
    '2026-03-01T00:00:00Z',
    ['2028-02-29T00:00Z'],
  ],
  ['a day that does not exist never matches', '0 0 31 2 *', 'UTC', '2026-03-01T00:00:00Z', []],

  // Clocks go from 02:00 to 03:00 on 29 March 2026 (01:00Z).
  [
    'a time in the gap of a clock change runs at the end of the gap',
    '30 2 * * *',
    BERLIN,
    '2026-03-28T00:00:00Z',
    ['2026-03-28T01:30Z', '2026-03-29T01:00Z', '2026-03-30T00:30Z'],
  ],
  [
    'with several times a day, only the one in the gap moves',
    '30 2,14 * * *',
    BERLIN,
    '2026-03-28T20:00:00Z',
    ['2026-03-29T01:00Z', '2026-03-29T12:30Z', '2026-03-30T00:30Z'],
  ],
  [
    'an hourly schedule runs every hour when the clocks go forward',
    '0 * * * *',
    BERLIN,
    '2026-03-28T23:30:00Z',
    ['2026-03-29T00:00Z', '2026-03-29T01:00Z', '2026-03-29T02:00Z'],
  ],
  [
    'a half-hourly schedule runs every half hour when the clocks go forward',
    '*/30 * * * *',
    BERLIN,
    '2026-03-29T00:15:00Z',
    ['2026-03-29T00:30Z', '2026-03-29T01:00Z', '2026-03-29T01:30Z'],
  ],
  [
    'an interval within the gap is skipped',
    '*/30 2 * * *',
    BERLIN,
    '2026-03-28T12:00:00Z',
    ['2026-03-30T00:00Z', '2026-03-30T00:30Z'],
  ],
  [
    'a time in a gap at midnight runs at the end of the gap',
    '30 0 * * *',
    'America/Santiago',
    '2026-09-05T12:00:00Z',
    ['2026-09-06T04:00Z', '2026-09-07T03:30Z'],
  ],
  [
    'a time in a gap of half an hour runs at the end of the gap',
    '15 2 * * *',
    'Australia/Lord_Howe',
    '2026-10-03T00:00:00Z',
    ['2026-10-03T15:30Z', '2026-10-04T15:15Z'],
  ],

  // Clocks go from 03:00 to 02:00 on 25 October 2026 (01:00Z).
  [
    'a time that occurs twice runs only the first time',
    '30 2 * * *',
    BERLIN,
    '2026-10-24T12:00:00Z',
    ['2026-10-25T00:30Z', '2026-10-26T01:30Z'],
  ],
  [
    'a time that occurs twice does not run again after the first time',
    '30 2 * * *',
    BERLIN,
    '2026-10-25T01:00:00Z',
    ['2026-10-26T01:30Z'],
  ],
  [
    'in a list of hours, a time that occurs twice runs once',
    '30 1-3 * * *',
    BERLIN,
    '2026-10-24T22:00:00Z',
    ['2026-10-24T23:30Z', '2026-10-25T00:30Z', '2026-10-25T02:30Z'],
  ],
  [
    'an hourly schedule runs every hour when the clocks go back',
    '0 * * * *',
    BERLIN,
    '2026-10-24T23:30:00Z',
    ['2026-10-25T00:00Z', '2026-10-25T01:00Z', '2026-10-25T02:00Z'],
  ],
  [
    'an interval runs in both occurrences of the hour',
    '*/30 2 * * *',
    BERLIN,
    '2026-10-24T12:00:00Z',
    [
      '2026-10-25T00:00Z',
      '2026-10-25T00:30Z',
      '2026-10-25T01:00Z',
      '2026-10-25T01:30Z',
      '2026-10-26T01:00Z',
    ],
  ],
  [
    'a time that occurs twice runs once if the clocks go back by half an hour',
    '45 1 * * *',
    'Australia/Lord_Howe',
    '2026-04-04T00:00:00Z',
    ['2026-04-04T14:45Z', '2026-04-05T15:15Z'],
  ],
]

for (const [says, cron, zone, after, expected] of TABLE) {
  t.test(`${says} (${cron}, ${zone})`, async (t) => {
    t.strictSame(ticks(cron, zone, after, Math.max(expected.length, 1)), expected)
  })
}

const anyTiming = fc.record({
  cron: fc.constantFrom(
    '*/7 * * * * *',
    '* * * * *',
    '*/30 2 * * *',
    '30 2 * * *',
    '30 2,14 * * *',
    '15 1-3 * * *',
    '0 0 1 * *',
    '0 12 L * *',
    '30 0 * * SUN',
  ),
  timeZone: fc.constantFrom(
    'UTC',
    BERLIN,
    'Australia/Lord_Howe',
    'America/Santiago',
    'Africa/Cairo',
  ),
})
const anyTime = fc
  .integer({ min: Date.UTC(2026, 0, 1), max: Date.UTC(2027, 11, 31) })
  .map((ms) => new Date(ms))

t.test('tickAfter and latestTick find the same scheduled times', async (t) => {
  await fc.assert(
    fc.property(anyTiming, anyTime, (timing, time) => {
      const next = tickAfter(timing, time)
      if (next === null || next <= time || next.getTime() % 1000 !== 0) return false
      const since = new Date(time.getTime() - 400 * 86_400_000)
      const latest = latestTick(timing, since, time)
      if (latest === undefined || latest > time) return false
      // No scheduled time lies between the two, and each function finds the other one.
      return (
        tickAfter(timing, latest)?.getTime() === next.getTime() &&
        latestTick(timing, since, next)?.getTime() === next.getTime()
      )
    }),
    { numRuns: runs(100) },
  )
  t.pass()
})

t.test('latestTick includes the given time, but not `since`', async (t) => {
  const hourly = { cron: '0 * * * *', timeZone: 'UTC' }
  const one = new Date('2026-01-01T01:00:00Z')
  const two = new Date('2026-01-01T02:00:00Z')
  t.strictSame(latestTick(hourly, one, two), two)
  t.equal(latestTick(hourly, one, new Date(two.getTime() - 1)), undefined)
  t.equal(latestTick(hourly, two, two), undefined)
})

const NOW = new Date('2026-05-05T05:05:05Z')

t.test('explains an invalid expression or time zone', async (t) => {
  const problem = (cron: string, timeZone = 'UTC', shortest = 60) =>
    timingProblem({ cron, timeZone }, shortest, NOW)
  for (const good of [
    '* * * * *',
    '30 6 * * MON-FRI',
    '0 0 L * *',
    ' 0  0 1,15 * * ',
    '0 0 0 * * *',
    '@hourly',
    '@daily',
    ' @midnight ',
    '@Weekly',
    '@monthly',
  ])
    t.equal(problem(good), undefined, good)
  for (const zone of ['Europe/Berlin', 'UTC', 'America/Argentina/Buenos_Aires', 'Etc/GMT+3'])
    t.equal(problem('0 0 * * *', zone), undefined, zone)
  for (const zone of ['', 'Berlin', 'Mars/Base', '+02:00', 'Europe/Berlin; drop'])
    t.match(problem('0 0 * * *', zone), /^timeZone: /, zone)
  for (const bad of ['', '* * * *', '* * * * * * *', '@reboot', '2026-01-01T00:00:00'])
    t.match(problem(bad), /^cron: must have five fields/, bad)
  t.equal(problem('61 * * * *'), 'cron: "61" is not a valid minute. Use 0 to 59.')
  t.match(problem('0 0 31 2 *'), /never matches a date/)
})

t.test('rejects a schedule whose runs are too close together', async (t) => {
  const problem = (cron: string, shortest: number) =>
    timingProblem({ cron, timeZone: 'UTC' }, shortest, NOW)
  for (const [cron, gap] of [
    ['* * * * *', 60],
    ['*/5 * * * *', 300],
    ['*/7 * * * *', 240],
    ['0,1 0 1 1 *', 60],
    ['*/10 * * * * *', 10],
    ['0,59 0,59 0,23 * * *', 1],
    ['0 0 * * *', 86_400],
  ] as const) {
    t.equal(problem(cron, gap), undefined, `${cron} allows ${gap} s`)
    t.match(problem(cron, gap + 1), /seconds apart/, `${cron} does not allow more than ${gap} s`)
  }
})
