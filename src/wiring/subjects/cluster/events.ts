import { eventRoutes } from '../../../api/events.ts'
import type { JobExtras } from '../../../api/jobs/job-json.ts'
import { IdeWatch } from '../../../ides/ide-watch.ts'
import type { Ides } from '../../../ides/ides.ts'
import type { Notices } from '../../../notices/notices.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'
import type { SessionsSubject } from '../work/sessions.ts'
import type { WorkSubject } from '../work/work.ts'

interface EventsDeps {
  readonly work: WorkSubject
  readonly sessionSubject: SessionsSubject
  readonly jobExtras: JobExtras
  readonly ides: Ides
  readonly notices: Notices
}

/** The stream of changes that pages follow. */
export function wireEvents(
  { joined }: OpenedNode,
  { work, sessionSubject, jobExtras, ides, notices }: EventsDeps,
): Subject {
  const { sessionCache, runningJobs } = work
  const { reports, extras } = sessionSubject
  const ideWatch = new IdeWatch({ ides })
  return {
    routes: (api) =>
      eventRoutes(api, {
        sessionCache,
        reports,
        ideWatch,
        nodeNews: joined.news,
        extras,
        runningJobs,
        jobExtras,
        notices,
      }),
  }
}
