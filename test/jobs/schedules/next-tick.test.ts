import { fc } from '../../fixtures/properties.ts'
import t from 'tap'
import { GRACE_MS, nextTick } from '../../../src/jobs/schedules/next-tick.ts'
import { afterRefusal } from '../../../src/jobs/schedules/refusal.ts'
import { tickAfter } from '../../../src/jobs/schedules/ticks.ts'

const at = (time: string) => new Date(`2026-01-01T${time}Z`)
const schedule = {
  cron: '*/10 * * * *',
  timeZone: 'UTC',
  missed: 'skip',
  enabled: true,
  nextAt: at('10:00:00'),
  attempts: 0,
} as const
const once = { ...schedule, missed: 'once' } as const

t.test('runs a schedule when it is due, not earlier', async (t) => {
  t.strictSame(nextTick(schedule, at('09:59:59.999')), { do: 'wait' })
  const run = { do: 'run', tick: at('10:00:00'), next: at('10:10:00') }
  for (const late of ['10:00:00', '10:00:03.456', '10:01:00']) {
    t.strictSame(nextTick(schedule, at(late)), run, late)
    t.strictSame(nextTick(once, at(late)), run, late)
  }
})

t.test('does not run a paused schedule or one without a next time', async (t) => {
  t.strictSame(nextTick({ ...schedule, enabled: false }, at('12:00:00')), { do: 'wait' })
  t.strictSame(nextTick({ ...schedule, nextAt: null }, at('12:00:00')), { do: 'wait' })
})

t.test('with "skip", continues at the first run that was not missed', async (t) => {
  t.strictSame(nextTick(schedule, at('10:01:00.001')), { do: 'pass', next: at('10:10:00') })
  t.strictSame(nextTick(schedule, at('10:25:00')), { do: 'pass', next: at('10:30:00') })
  t.strictSame(nextTick(schedule, at('10:30:59')), { do: 'pass', next: at('10:30:00') })
  t.strictSame(nextTick(schedule, at('10:31:00')), { do: 'pass', next: at('10:30:00') })
  t.strictSame(nextTick(schedule, at('10:31:00.001')), { do: 'pass', next: at('10:40:00') })
})

t.test('with "once", one run replaces all missed runs', async (t) => {
  const run = (now: string) => nextTick(once, at(now))
  t.strictSame(run('10:05:00'), { do: 'run', tick: at('10:00:00'), next: at('10:10:00') })
  t.strictSame(run('10:25:00'), { do: 'run', tick: at('10:20:00'), next: at('10:30:00') })
  t.strictSame(run('10:30:00'), { do: 'run', tick: at('10:30:00'), next: at('10:40:00') })
})

t.test('runs that are late but not missed start one after another', async (t) => {
  const often = { ...schedule, cron: '*/10 * * * * *' }
  const step = nextTick(often, at('10:00:45'))
  t.strictSame(step, { do: 'run', tick: at('10:00:00'), next: at('10:00:10') })
})

t.test('after any outage, each scheduled time runs at most once', async (t) => {
  const anyLate = fc.array(fc.integer({ min: 0, max: 5_000_000 }), { minLength: 1, maxLength: 20 })
  const anyRule = fc.constantFrom('skip', 'once')
  const anyCron = fc.constantFrom('*/10 * * * *', '* * * * *', '*/15 * * * * *', '0 10 * * *')
  await fc.assert(
    fc.property(anyCron, anyRule, anyLate, (cron, missed, lates) => {
      const timing = { cron, timeZone: 'Europe/Berlin' }
      const run: number[] = []
      let now = at('09:59:00')
      let nextAt = tickAfter(timing, now)
      for (const late of lates) {
        now = new Date(now.getTime() + late)
        for (let rounds = 0; ; rounds++) {
          if (rounds > 10) return false
          const step = nextTick({ ...timing, missed, enabled: true, nextAt }, now)
          if (step.do === 'wait') break
          if (step.do === 'run') run.push(step.tick.getTime())
          // The next time must always increase.
          if (step.next === null || nextAt === null || step.next <= nextAt) return false
          nextAt = step.next
        }
      }
      const isOnce = run.every((tick, place) => place === 0 || tick > (run[place - 1] ?? 0))
      const isTick = run.every((tick) => tickAfter(timing, new Date(tick - 1))?.getTime() === tick)
      return isOnce && isTick
    }),
  )
  t.pass()
})

t.test('does not retry after a permanent error', async (t) => {
  for (const code of [
    'PROFILE_UNKNOWN',
    'ACCOUNT_REFUSED',
    'BAD_REQUEST',
    'VERSION_UNUSABLE',
  ] as const)
    for (const each of [schedule, once]) {
      t.strictSame(afterRefusal(each, code, at('10:00:01')), { do: 'pass', next: at('10:10:00') })
    }
})

t.test('retries after a temporary error until the run is missed', async (t) => {
  const again = (attempts: number, now: string, rule = schedule as typeof schedule | typeof once) =>
    afterRefusal({ ...rule, attempts }, 'LIMIT_REACHED', at(now))
  t.strictSame(again(0, '10:00:00'), { do: 'again', wait: 5000 })
  t.strictSame(again(2, '10:00:15'), { do: 'again', wait: 20_000 })
  t.strictSame(again(3, '10:00:35'), { do: 'pass', next: at('10:10:00') })
})

t.test('with "once", retries for several hours', async (t) => {
  let now = at('10:00:00')
  for (let attempts = 0; ; attempts++) {
    const step = afterRefusal({ ...once, attempts }, 'NO_NODE', now)
    if (step.do === 'pass') {
      t.ok(step.next && step.next > now)
      break
    }
    t.ok(step.wait <= 3_600_000)
    now = new Date(now.getTime() + step.wait)
  }
  const hours = (now.getTime() - at('10:00:00').getTime()) / 3_600_000
  t.ok(hours > 5 && hours < 10, `${hours} hours`)
  t.ok(GRACE_MS < 3_600_000)
})

t.test('retries each kind of outage', async (t) => {
  for (const code of ['LAUNCHER_UNAVAILABLE', 'NAME_SERVICE_UNAVAILABLE', 'INTERNAL'] as const)
    t.strictSame(afterRefusal(schedule, code, at('10:00:00')), { do: 'again', wait: 5000 }, code)
})

t.test('the last retry is at the end of the minute, or with "once" the 16th attempt', async (t) => {
  const steps = [
    afterRefusal(schedule, 'NO_NODE', at('10:00:55')),
    afterRefusal(schedule, 'NO_NODE', at('10:00:55.001')),
    afterRefusal({ ...once, attempts: 14 }, 'NO_NODE', at('15:00:00')),
    afterRefusal({ ...once, attempts: 15 }, 'NO_NODE', at('16:00:00')),
  ]
  t.strictSame(
    steps.map((step) => step.do),
    ['again', 'pass', 'again', 'pass'],
  )
})
