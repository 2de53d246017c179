import t from 'tap'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import { SessionStarts } from '../../src/sessions/session-reports.ts'
import { session } from '../fixtures/sessions/session.ts'

t.test('a stop by an administrator does not count as a stop by a limit', async (t) => {
  const sessionCache = new SessionCache()
  const { node } = session()
  const starts = new SessionStarts({ node, sessionCache })
  const stops = {
    owner: null,
    administrator: 'Stopped by an administrator.',
    limit: 'Stopped after 8 hours of inactivity.',
  }
  for (const [id, stopReason] of Object.entries(stops)) {
    sessionCache.apply([session({ id })])
    sessionCache.apply([session({ id, version: 9, stopReason })])
  }
  t.equal(starts.stoppedByLimits, 1)
})
