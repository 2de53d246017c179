import { hasRetries } from '../../jobs/groups/attempts.ts'
import type { JobStore } from '../../jobs/job-store.ts'
import type { RunningJobs } from '../../jobs/running-jobs.ts'
import type { Log } from '../../log.ts'
import { stopToResume } from '../../sessions/maintenance-stops.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import type { SessionStore } from '../../sessions/session-store.ts'
import type { Task } from '../../system/task.ts'
import type { KnownNodes } from '../known-nodes.ts'
import { forMaintenance, hasPassed, stopsJob, stopsSession } from './deadlines.ts'
import type { Maintenance } from './maintenance.ts'

interface StopAtDeadlineDeps {
  readonly nodes: Pick<KnownNodes, 'all' | 'now' | 'readAll'>
  readonly maintenance: Pick<Maintenance, 'ofJob'>
  readonly store: Pick<SessionStore, 'update'>
  readonly jobs: Pick<JobStore, 'update'>
  readonly sessionCache: SessionCache
  readonly unfinished: RunningJobs
  readonly log: Log
}

/**
 * Requests the stop of the sessions and jobs on nodes whose deadline has passed, which their reconcilers carry out. All
 * nodes do it, because the drained one may be of a release without deadlines.
 */
export class StopAtDeadline implements Task {
  readonly name = 'stop-at-deadline'
  readonly period = 1000
  readonly #deps: StopAtDeadlineDeps

  constructor(deps: StopAtDeadlineDeps) {
    this.#deps = deps
  }

  /** Checks once. Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    const { nodes, store, jobs, sessionCache, unfinished, log } = this.#deps
    if (this.#due().length === 0) return
    // The deadline may have been changed or withdrawn.
    await nodes.readAll()
    for (const due of this.#due()) {
      for (const { id, version } of due.sessions) {
        const changed = await store.update(id, version, stopToResume(due.why))
        if (changed === undefined) continue
        sessionCache.apply([changed])
        log.info({ session: id, node: changed.node }, 'stopping a session at the deadline')
      }
      for (const job of due.jobs) {
        const { id, version } = job
        const reason = `Stopped ${due.why}.${hasRetries(job) ? '' : ' It does not run again automatically.'}`
        const stop = { desired: 'stopped', isStoppedByLimit: true, reason } as const
        const changed = await jobs.update(id, version, stop)
        if (changed === undefined) continue
        unfinished.apply([changed])
        log.info({ job: id, node: changed.node }, 'stopping a job at the deadline')
      }
    }
  }

  /** Returns what must stop, for each node that has such work. */
  #due() {
    const { nodes, maintenance, sessionCache, unfinished } = this.#deps
    const now = nodes.now()
    return nodes.all().flatMap(({ name, deadline }) => {
      if (deadline === undefined || !hasPassed(deadline, now)) return []
      const sessions = sessionCache
        .all()
        .filter((session) => session.node === name && stopsSession(session, deadline, now))
      const jobs = unfinished
        .submitted()
        .filter(
          (job) => job.node === name && maintenance.ofJob(job) && stopsJob(job, deadline, now),
        )
      const why = forMaintenance(name, deadline)
      return sessions.length + jobs.length === 0 ? [] : [{ why, sessions, jobs }]
    })
  }
}
