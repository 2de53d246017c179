import { noticeRoutes } from '../../../api/admin/notices.ts'
import type { Api } from '../../../api/api.ts'
import { PostgresNotices } from '../../../database/stores/notices/notices.ts'
import { entranceOf } from '../../../gateway/request-guard.ts'
import { entranceNotices } from '../../../nodes/maintenance/entrance-notice.ts'
import { Notices } from '../../../notices/notices.ts'
import { PublishNotices } from '../../../notices/publish-notices.ts'
import type { OpenedNode } from '../../joined-cluster.ts'

/** Messages of administrators to all users. */
export function wireNotices({ live, database, joined, log }: OpenedNode) {
  const { config } = live
  const notices = new Notices({
    store: new PostgresNotices({ database }),
    automatic: () => entranceNotices(entranceOf(config, joined.nodes)),
    log,
  })
  return {
    notices,
    routes: (api: Api) => noticeRoutes(api, { notices }),
    tasks: [new PublishNotices({ notices })],
  }
}
