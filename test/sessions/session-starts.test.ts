import t from 'tap'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import { SessionStarts } from '../../src/sessions/session-reports.ts'
import { session } from '../fixtures/sessions/session.ts'

t.test('a stop by an administrator does not count as a stop by a limit', async (t) => {
  const sessionCache = new SessionCache()
  const { node } = session()
  const starts = new SessionStarts({ node, sessionCache })
  for (const stopCode of [null, 'administrator', 'limit'] as const) {
    const id = stopCode ?? 'owner'
    sessionCache.apply([session({ id })])
    sessionCache.apply([session({ id, version: 9, stopReason: stopCode && 'Stopped.', stopCode })])
  }
  t.equal(starts.stoppedByLimits, 1)
})

t.test('failed starts are counted by the codes of their reasons', async (t) => {
  const sessionCache = new SessionCache()
  const starts = new SessionStarts({ node: session().node, sessionCache })
  const codes = ['start-timeout', 'ended-early', 'ended-early', null, null, null] as const
  for (const [index, reasonCode] of codes.entries()) {
    const id = String(index)
    sessionCache.apply([session({ id, state: 'Starting' })])
    sessionCache.apply([session({ id, version: 9, state: 'Failed', reason: 'No.', reasonCode })])
  }
  t.strictSame(starts.failures.counts, { timeout: 1, ended: 2, refused: 3 })
})
