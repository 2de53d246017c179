import { QueryClient } from '@tanstack/react-query'
import t from 'tap'
import { KEYS, SessionCache } from '../../../src/web/api/session-cache.ts'
import type { SessionUsage, SessionView } from '../../../src/web/api/session-view.ts'
import { strictly } from '../../fixtures/strictly.ts'

t.test('events about usage do not delay the next read of all sessions', async (t) => {
  const queries = new QueryClient()
  const readAt = Date.UTC(2026, 0, 1)
  const session = { id: 'a', version: 1, cpuPercent: 0 } as SessionView
  queries.setQueryData(KEYS.sessions, [session], { updatedAt: readAt })

  new SessionCache({ queries }).usage([{ id: 'a', cpuPercent: 50 } as SessionUsage])

  t.match(queries.getQueryData(KEYS.sessions), strictly([{ id: 'a', cpuPercent: 50 }]))
  t.equal(queries.getQueryState(KEYS.sessions)?.dataUpdatedAt, readAt)
  queries.clear()
})
