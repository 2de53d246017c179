import { eventRoutes } from '../../api/events.ts'
import { IdeWatch } from '../../ides/ide-watch.ts'
import type { Notices } from '../../notices/notices.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

type Parts = Shared<'sessionServices' | 'runningJobs' | 'extras' | 'jobExtras'> & {
  readonly notices: Notices
}

/** The stream of changes that pages follow. */
export function wireEvents(
  { joined }: OpenedNode,
  { sessionServices, runningJobs, extras, jobExtras, notices }: Parts,
): Subject {
  const { sessionCache, reports, ides } = sessionServices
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
