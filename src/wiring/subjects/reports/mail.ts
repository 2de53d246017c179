import { mailRoutes } from '../../../api/mail/mail.ts'
import { documentReader } from '../../../api/mail/read-document.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import type { KnownUsers } from '../../../auth/users/known-users.ts'
import { sourceOf } from '../../../config/tables/credentials-table.ts'
import { lapseMail } from '../../../credentials/connections/lapse-mail.ts'
import { PostgresMailStore } from '../../../database/stores/deliveries/mail-store.ts'
import { mailedEnds } from '../../../database/stores/jobs/mailed-ends.ts'
import { PostgresScheduleStore } from '../../../database/stores/jobs/schedule-store.ts'
import { mailQueue } from '../../../deliveries/mail/deliver-mail.ts'
import { Outbox } from '../../../deliveries/mail/outbox.ts'
import { mailEnds } from '../../../jobs/mail/mail-ends.ts'
import type { Maintenance } from '../../../nodes/maintenance/maintenance.ts'
import { mailsOfWorkAtRisk } from '../../../nodes/work-at-risk.ts'
import type { Task } from '../../../system/task.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls, Subject } from '../../subject.ts'
import { homeOf, type HomesSubject } from '../files/homes.ts'
import type { WorkSubject } from '../work/work.ts'

const QUEUE_EVERY_MS = 10_000
const HOUR_MS = 3_600_000

interface MailDeps {
  readonly work: WorkSubject
  readonly homes: HomesSubject
  readonly maintenance: Maintenance
  readonly users: KnownUsers
  readonly audit: Audit
  readonly hint: NodeControls['hint']
}

/** Mail to users, and to the readers of their documents. */
export function wireMail(
  { live, database, log }: OpenedNode,
  { work, homes, maintenance, users, audit, hint }: MailDeps,
): Subject & { readonly outbox: Outbox; readonly delaySeconds: () => number } {
  const store = new PostgresMailStore({ database })
  const outbox = new Outbox({ store, live, deliver: () => hint('deliver-mail') })
  let delaySeconds = 0
  const queueMail: Task = {
    name: 'queue-mail',
    period: QUEUE_EVERY_MS,
    async run() {
      const isOn = live.config.mail.host !== undefined
      delaySeconds = isOn ? ((await store.delayed())?.seconds ?? 0) : 0
      if (!isOn) return
      const rows = [...work.sessionCache.all(), ...work.runningJobs.all()]
      const services = Object.entries(live.config.credentials).filter(
        ([, table]) => sourceOf(table) === 'oauth',
      )
      const mails = [
        ...mailsOfWorkAtRisk(rows, maintenance, Date.now()),
        ...(await store.lapses(services.map(([name]) => name))).map(lapseMail),
      ]
      for (const mail of mails) await outbox.add(mail)
      await mailEnds(mailedEnds(database), outbox)
    },
  }
  const deliverMail = mailQueue({
    store,
    outbox,
    live,
    isLocked: (user) => users.get(user)?.lock != null,
    readDocument: documentReader({
      jobs: work.jobStore,
      schedules: new PostgresScheduleStore({ database }),
      fileServers: homes.fileServers,
      homeOf,
      audit,
    }),
    log,
  })
  return {
    outbox,
    delaySeconds: () => delaySeconds,
    routes: (api) => mailRoutes(api, { store, live }),
    tasks: [
      queueMail,
      deliverMail,
      { name: 'remove-old-mail', period: HOUR_MS, run: () => store.removeOld() },
    ],
  }
}
