import { SecretBox } from '../../../credentials/secrets/secret-box.ts'
import { StoredVariables } from '../../../credentials/secrets/stored-variables.ts'
import { PostgresCheckStore } from '../../../database/stores/jobs/check-store.ts'
import { PostgresJobStore } from '../../../database/stores/jobs/job-store.ts'
import { rewriteVariables } from '../../../database/stores/jobs/variable-rows.ts'
import { PostgresSessionStore } from '../../../database/stores/sessions/session-store.ts'
import { JobReader } from '../../../jobs/job-reader.ts'
import { RunningJobs } from '../../../jobs/running-jobs.ts'
import { TakeBackGate } from '../../../jobs/take-back/take-back-jobs.ts'
import { SessionCache, SessionCacheSync } from '../../../sessions/session-cache.ts'
import type { OpenedNode } from '../../joined-cluster.ts'

export type WorkSubject = ReturnType<typeof wireWork>

/** The rows of sessions and jobs, and their copies in memory. Most subjects read both kinds, so neither kind owns them. */
export function wireWork({
  live,
  database,
  clusterKey,
  log,
}: Pick<OpenedNode, 'live' | 'database' | 'clusterKey' | 'log'>) {
  const sessionStore = new PostgresSessionStore({
    database,
    capacity: () => ({
      site: live.config.sessions.site_limit ?? null,
      node: live.config.sessions.node_limit ?? null,
    }),
  })
  const sessionCache = new SessionCache()
  sessionCache.setMaxListeners(0)
  const variables = new StoredVariables({
    box: new SecretBox(clusterKey),
    rewrite: (change, signal) => rewriteVariables(database, 'clear', change, signal),
  })
  const jobStore = new PostgresJobStore({ database, variables })
  const runningJobs = new RunningJobs()
  const checks = new PostgresCheckStore({ database })
  return {
    sessionStore,
    sessionCache,
    sessionReader: new SessionCacheSync({ store: sessionStore, sessionCache, log }),
    jobStore,
    runningJobs,
    jobReader: new JobReader({ store: jobStore, unfinished: runningJobs, log }),
    variables,
    checks,
    gate: new TakeBackGate({ checks, log }),
    tasks: [variables],
  }
}
