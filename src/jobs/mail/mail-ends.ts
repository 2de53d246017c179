import type { Outbox } from '../../deliveries/mail/outbox.ts'
import type { Sweep } from '../groups/group-store.ts'
import { decidingRun } from '../schedules/last-runs.ts'
import type { Schedule } from '../schedules/schedule.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import {
  type DoomedSchedule,
  mailOfDoomedSchedule,
  mailOfSchedule,
  mailOfSweep,
  mailsOfJob,
  type ScheduleLabel,
} from './job-mails.ts'

/** Remembers which ends have caused their mails. Every method throws DATABASE_UNAVAILABLE. */
export interface MailedEnds {
  /** Returns some of the jobs with `notify` that have ended in the last week, each with its schedule. */
  unmailedJobs(): Promise<
    readonly { readonly job: WorkbenchJob; readonly schedule: ScheduleLabel | null }[]
  >
  markJob(id: string): Promise<void>
  /** Returns some of the sweeps with `notify` in which no job runs or waits anymore. */
  unmailedSweeps(): Promise<readonly Sweep[]>
  markSweep(id: string): Promise<void>
  /** Returns the schedules that are on. */
  schedules(): Promise<
    readonly (Pick<Schedule, 'id' | 'user' | 'name' | 'timeZone' | 'lastRuns'> & {
      readonly mailedOutcome: string
    })[]
  >
  markSchedule(id: string, mailedOutcome: string): Promise<void>
  /** Returns schedules only in the first days after the upgrade, while the queue still knows their mails. */
  doomedSchedules(): Promise<readonly DoomedSchedule[]>
}

/** Queues the mails about jobs and schedules. Each mark follows its mails, so a killed node loses none. */
export async function mailEnds(ends: MailedEnds, outbox: Pick<Outbox, 'add'>): Promise<void> {
  for (const { job, schedule } of await ends.unmailedJobs()) {
    for (const mail of mailsOfJob(job, schedule)) await outbox.add(mail)
    await ends.markJob(job.id)
  }
  for (const sweep of await ends.unmailedSweeps()) {
    await outbox.add(mailOfSweep(sweep))
    await ends.markSweep(sweep.id)
  }
  for (const schedule of await ends.schedules()) {
    const run = decidingRun(schedule.lastRuns)
    if (run === undefined || run.outcome === schedule.mailedOutcome) continue
    await outbox.add(mailOfSchedule(schedule, run))
    await ends.markSchedule(schedule.id, run.outcome)
  }
  for (const schedule of await ends.doomedSchedules())
    await outbox.add(mailOfDoomedSchedule(schedule))
}
