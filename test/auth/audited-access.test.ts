import type { IncomingMessage } from 'node:http'
import t from 'tap'
import type { AuditEvent } from '../../src/audit/audit-event.ts'
import { AuditedAccess } from '../../src/auth/audited-access.ts'
import { session } from '../fixtures/sessions/session.ts'

const DAY = 24 * 3_600_000
const running = session({ user: 'ann', state: 'Active' })
const signIn = (user: string) => ({ id: user, user, at: 0, renewedAt: 0, end: 2 * DAY })
const request = (headers: object = {}) => ({ headers }) as IncomingMessage

/** Returns an audit of access with a clock that the test sets. Requests with the header `via` come from another node. */
function stage() {
  const events: AuditEvent[] = []
  const clock = { now: DAY }
  const access = new AuditedAccess({
    audit: { record: (event) => void events.push(event) },
    clientOf: () => ({ address: '192.0.2.1', scheme: 'https' }),
    isFromPeer: ({ headers }) => headers.via !== undefined,
    now: () => clock.now,
  })
  return { access, events, clock }
}

t.test('only the first node records a forwarded request', async (t) => {
  const { access, events } = stage()
  access.opened(request({ via: 'node' }), signIn('bob'), running, 8000)
  access.refused(request({ via: 'node' }), signIn('bob'), running)
  t.strictSame(events, [])
  access.refused(request(), signIn('bob'), running)
  t.strictSame(
    events.map(({ action, details }) => [action, details?.['means']]),
    [['session.refused', 'browser']],
  )
})

t.test('the daily entry of an open tab waits at most 10 seconds after a request', async (t) => {
  const { access, events, clock } = stage()
  const counts = [0, DAY - 1, DAY + 9998, DAY + 9999].map((since) => {
    clock.now = DAY + since
    access.opened(request(), signIn('ann'), running)
    return events.length
  })
  t.strictSame(counts, [1, 1, 1, 2])
})
