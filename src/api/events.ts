import { z } from 'zod'
import type { IdeWatch } from '../ides/ide-watch.ts'
import type { RunningJobs } from '../jobs/running-jobs.ts'
import type { WorkbenchJob } from '../jobs/workbench-job.ts'
import type { NodeNews } from '../nodes/nodes.ts'
import type { SessionCache } from '../sessions/session-cache.ts'
import { isAsleep, type Session } from '../sessions/session.ts'
import { isFinal } from '../placement/session-state.ts'
import type { SessionReports } from '../sessions/session-reports.ts'
import type { Api } from './api.ts'
import { idesResponse } from './sessions/ides.ts'
import { jobResponse, type JobExtras, jobJson } from './jobs/job-json.ts'
import { noticeJson, noticesResponse } from './admin/notice-json.ts'
import type { NoticeDeps } from './admin/notices.ts'
import { watchReachable } from './nodes/reachable-events.ts'
import {
  maintenanceJson,
  reportJson,
  sessionResponse,
  type SessionExtras,
  sessionJson,
} from './sessions/session-json.ts'

export interface EventDeps extends NoticeDeps {
  readonly sessionCache: SessionCache
  readonly reports: Pick<SessionReports, 'on' | 'off'>
  readonly ideWatch: IdeWatch
  readonly nodeNews: NodeNews
  readonly extras: SessionExtras
  readonly runningJobs: RunningJobs
  readonly jobExtras: JobExtras
}

const usageEvent = z.object({
  items: z.array(
    sessionResponse.pick({
      id: true,
      cpuPercent: true,
      memoryBytes: true,
      lastUsedAt: true,
      stopsAt: true,
      stopsFor: true,
    }),
  ),
})

const followEvents = {
  id: 'followEvents',
  method: 'get',
  path: '/events',
  summary: 'Changes to your sessions and jobs, the IDEs and the notices, as they happen',
  events: {
    session: sessionResponse.describe(
      'A session that is new or has changed, or whose node has become reachable or unreachable or has another deadline.',
    ),
    removed: z.object({ id: z.string() }).describe('A session that was removed.'),
    usage: usageEvent.describe('Current resource use of your sessions.'),
    job: jobResponse.describe(
      'A job that is new or has changed. Of the jobs that wait in a sweep, only the first row has events.',
    ),
    ides: idesResponse.describe('All IDEs, whenever one changes.'),
    notices: noticesResponse.describe('All current notices: at once, and after each change.'),
  },
} as const

/** `GET /events`: changes to the user's sessions and jobs, the IDEs and the notices. */
export function eventRoutes(api: Api, deps: EventDeps): void {
  const { sessionCache, reports, ideWatch, nodeNews, notices, extras } = deps
  const { runningJobs, jobExtras } = deps

  api.addStream('read', followEvents, ({ user }) => (stream) => {
    const changed = (session: Session) => {
      if (session.user !== user) return
      if (isAsleep(session)) return removed(session)
      const send = () => stream.send('session', sessionJson(session, extras))
      const { outlook } = extras
      if (outlook === undefined || session.cluster === null || isFinal(session.state)) return send()
      // Only its Launcher cluster knows when it starts or ends.
      void outlook.refresh([session]).then(() => stream.signal.aborted || send())
    }
    const removed = (session: Session) => {
      if (session.user === user) stream.send('removed', { id: session.id })
    }
    const live = () => sessionCache.ofUser(user).filter(({ state }) => !isFinal(state))
    const measured = (nodes: ReadonlySet<string>) => {
      const sessions = live()
      if (!sessions.some(({ node }) => nodes.has(node))) return
      const items = sessions
        .map((session) => extras.report(session))
        .filter(({ cpuPercent }) => cpuPercent !== null)
        .map((report) => ({ id: report.id, ...reportJson(report) }))
      if (items.length > 0) stream.send('usage', { items })
    }
    const jobChanged = (job: WorkbenchJob) => {
      // Thousands of these appear and end at once, so the first row stands for them.
      const isInBulk = job.submittedAt === null && (job.sweepRow?.index ?? 0) > 0
      if (job.user === user && !isInBulk) stream.send('job', jobJson(job, jobExtras))
    }
    const noticed = () => stream.send('notices', { items: notices.visible().map(noticeJson) })
    const unlisten = ideWatch.listen((items) => stream.send('ides', { items }))
    const unwatch = watchReachable({
      news: nodeNews,
      sessions: live,
      isReachable: (session) => extras.isReachable(session),
      maintenanceOf: (session) => JSON.stringify(maintenanceJson(session, extras).maintenance),
      changed,
    })

    noticed()
    notices.on('changed', noticed)
    sessionCache.on('changed', changed)
    sessionCache.on('removed', removed)
    reports.on('measured', measured)
    runningJobs.on('changed', jobChanged)
    stream.signal.addEventListener('abort', () => {
      unlisten()
      unwatch()
      notices.off('changed', noticed)
      sessionCache.off('changed', changed)
      sessionCache.off('removed', removed)
      reports.off('measured', measured)
      runningJobs.off('changed', jobChanged)
    })
  })
}
