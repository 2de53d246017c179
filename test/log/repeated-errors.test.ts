import t from 'tap'
import { OutageLog, RepeatedErrors } from '../../src/log/repeated-errors.ts'
import { strictly } from '../fixtures/strictly.ts'

t.test(
  'an error is recognised while it recurs, and is new after a minute or an hour',
  async (t) => {
    let now = 0
    const errors = new RepeatedErrors({ now: () => now })
    const line = (reason: string, job = 'a') => [{ err: new Error(reason), job }, 'a step failed']
    t.notOk(errors.has(line('disk full')))
    now = 2000
    t.ok(errors.has(line('disk full')))
    t.notOk(errors.has(line('no such file')), 'another reason')
    t.notOk(errors.has(line('disk full', 'b')), 'another job')
    t.notOk(errors.has([{ user: 'ann' }, 'signed in']), 'an event without an error')
    t.notOk(errors.has([{ user: 'ann' }, 'signed in']))
    now += 60_000
    t.notOk(errors.has(line('disk full')), 'it had stopped')
    const logged: number[] = []
    for (const until = now + 7_200_000; now < until; now += 2000) {
      if (!errors.has(line('disk full'))) logged.push(now)
    }
    t.equal(logged.length, 1, 'a reminder after an hour')
  },
)

t.test('an outage is logged once, and its end with its duration', async (t) => {
  let now = 0
  const lines: unknown[][] = []
  const add = (...line: unknown[]) => void lines.push(line)
  const outage = new OutageLog({
    log: { warn: add, info: add },
    service: 'the database',
    now: () => now,
  })
  const errors = new RepeatedErrors({ now: () => now })
  const fail = (ms: number) => {
    const err = new Error('timeout')
    outage.timedOut(err, ms)
    return err
  }
  outage.worked()
  now = 2000
  t.notOk(errors.has([{ err: fail(2000) }, 'task failed']), 'one slow request is no outage')
  t.strictSame(lines, [])
  now = 10_000
  t.ok(errors.has([{ err: fail(1) }, 'another task failed']), 'the outage explains it')
  now = 70_000
  fail(1)
  t.match(
    lines,
    strictly([[{ err: Error }, 'the database is unavailable; open sessions continue']]),
  )
  t.equal(lines.length, 1)
  now = 71_000
  outage.worked()
  t.ok(outage.isOut, 'it may fail again')
  now = 76_000
  outage.worked()
  t.notOk(outage.isOut)
  t.match(lines[1], strictly([{ away_seconds: 61 }, 'the database is available again']))
})
