// Runs a node in a separate process, built as in node.ts, that records when it could route to sessions of other nodes.
import { createLog } from '../../src/log.ts'
import { connectDatabase } from '../../src/database/connect.ts'
import { HintListener } from '../../src/database/hints.ts'
import { PostgresSessionStore } from '../../src/database/stores/sessions/session-store.ts'
import { SessionCache, SessionCacheSync } from '../../src/sessions/session-cache.ts'
import { now } from './arrivals.ts'
import type { Observed, RoutableArguments } from './routable-messages.ts'

const { connection } = JSON.parse(process.argv[2] ?? '') as RoutableArguments
const log = createLog('info', 'node')
const database = await connectDatabase({ source: connection, applicationName: 'observer', log })
const sessionCache = new SessionCache()
const store = new PostgresSessionStore({ database })
const reader = new SessionCacheSync({ store, sessionCache, log })
const hints = new HintListener({ config: database.config, log })
const tell = (observed: Observed) => process.send?.(observed)
const nobody = { changed: () => undefined, resync: () => undefined }

sessionCache.on('changed', ({ id, user, state }) => {
  if (user === 'measured' && state === 'Active') tell({ type: 'saw', id, at: now() })
})
hints.listen({
  session: {
    changed: (id) => reader.changed(id),
    resync: () => void reader.readAll().then(() => tell({ type: 'ready' })),
  },
  token: nobody,
  'sign-out': nobody,
  node: nobody,
  notice: nobody,
})
process.once('disconnect', () => process.exit())
