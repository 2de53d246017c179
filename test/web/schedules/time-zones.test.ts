import t from 'tap'
import { timingProblem } from '../../../src/jobs/schedules/ticks.ts'
import {
  findTimeZone,
  listTimeZones,
  matchesTimeZone,
} from '../../../src/web/schedules/time-zones.ts'

const zones = listTimeZones(['Europe/Berlin'])

t.test('a time zone is found by the name of its city, also by an earlier one', async (t) => {
  for (const [text, zone] of [
    ['New York', 'America/New_York'],
    ['são paulo', 'America/Sao_Paulo'],
    ['Kolkata', 'Asia/Kolkata'],
    ['Calcutta', 'Asia/Kolkata'],
    ['Kyiv', 'Europe/Kyiv'],
  ] as const) {
    t.strictSame(
      zones.filter((each) => matchesTimeZone(each, text)),
      [zone],
    )
  }
})

t.test('a typed time zone counts only if it means one', async (t) => {
  const typed = [
    'asia/tokyo',
    ' Lima',
    'new york',
    'Calcutta',
    'US/Eastern',
    'utc',
    'Europe',
    'Mars',
    '',
  ]
  t.strictSame(typed.map(findTimeZone), [
    'Asia/Tokyo',
    'America/Lima',
    'America/New_York',
    'Asia/Kolkata',
    'US/Eastern',
    'UTC',
    undefined,
    undefined,
    undefined,
  ])
})

t.test('the server accepts the current names of renamed time zones', async (t) => {
  const isRefused = (timeZone: string) =>
    timingProblem({ cron: '@daily', timeZone }, 60, new Date())
  t.strictSame(zones.filter((zone) => /Kolkata|Kyiv|Nuuk|Kanton/.test(zone)).filter(isRefused), [])
})
