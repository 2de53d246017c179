import { mailRoutes } from '../../api/mail/mail.ts'
import { documentReader } from '../../api/mail/read-document.ts'
import { sourceOf } from '../../config/tables/credentials-table.ts'
import { lapseMail } from '../../credentials/connections/lapse-mail.ts'
import { PostgresMailStore } from '../../database/stores/deliveries/mail-store.ts'
import { mailedEnds } from '../../database/stores/jobs/mailed-ends.ts'
import { mailQueue } from '../../deliveries/mail/deliver-mail.ts'
import { Outbox } from '../../deliveries/mail/outbox.ts'
import { mailEnds } from '../../jobs/mail/mail-ends.ts'
import { mailsOfWorkAtRisk } from '../../nodes/work-at-risk.ts'
import type { Task } from '../../system/task.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'
import { PostgresScheduleStore } from '../../database/stores/jobs/schedule-store.ts'

const QUEUE_EVERY_MS = 10_000
const HOUR_MS = 3_600_000

type Parts = Shared<
  | 'jobServices'
  | 'sessionCache'
  | 'placementServices'
  | 'signInServices'
  | 'homes'
  | 'audit'
  | 'hint'
>

/** Mail to users, and to the readers of their documents. */
export function wireMail(
  { live, database, log }: OpenedNode,
  { jobServices, sessionCache, placementServices, signInServices, homes, audit, hint }: Parts,
): Subject {
  const store = new PostgresMailStore({ database })
  const outbox = new Outbox({ store, live, deliver: () => hint('deliver-mail') })
  const queueMail: Task = {
    name: 'queue-mail',
    period: QUEUE_EVERY_MS,
    async activate() {
      if (live.config.mail.host === undefined) return
      const work = [...sessionCache.all(), ...jobServices.unfinished.all()]
      const services = Object.entries(live.config.credentials).filter(
        ([, table]) => sourceOf(table) === 'oauth',
      )
      const mails = [
        ...mailsOfWorkAtRisk(work, placementServices.maintenance, Date.now()),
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
    isLocked: (user) => signInServices.users.get(user)?.lock != null,
    readDocument: documentReader({
      jobs: jobServices.store,
      schedules: new PostgresScheduleStore({ database }),
      fileServers: homes.fileServers,
      audit,
    }),
    log,
  })
  return {
    routes: (api) => mailRoutes(api, { store, live }),
    tasks: [
      queueMail,
      deliverMail,
      { name: 'remove-old-mail', period: HOUR_MS, activate: () => store.removeOld() },
    ],
  }
}
