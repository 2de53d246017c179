import type { Outbox } from '../../deliveries/mail/outbox.ts'
import { decidingRun } from '../schedules/last-runs.ts'
import type { Schedule } from '../schedules/schedule.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import { mailOfSchedule, mailsOfJob } from './job-mails.ts'

/** Remembers which ends have caused their mails. Every method throws DATABASE_UNAVAILABLE. */
export interface MailedEnds {
  /** Returns some of the jobs with `notify` that have ended in the last week, each with the name of its schedule. */
  unmailedJobs(): Promise<readonly { readonly job: WorkbenchJob; readonly title: string }[]>
  markJob(id: string): Promise<void>
  /** Returns the schedules that are on. */
  schedules(): Promise<
    readonly (Pick<Schedule, 'id' | 'user' | 'name' | 'lastRuns'> & {
      readonly isFailureMailed: boolean
    })[]
  >
  markSchedule(id: string, isFailureMailed: boolean): Promise<void>
}

/** Queues the mails about jobs and schedules. Each mark follows its mails, so a killed node loses none. */
export async function mailEnds(ends: MailedEnds, outbox: Pick<Outbox, 'add'>): Promise<void> {
  for (const { job, title } of await ends.unmailedJobs()) {
    for (const mail of mailsOfJob(job, title)) await outbox.add(mail)
    await ends.markJob(job.id)
  }
  for (const schedule of await ends.schedules()) {
    const run = decidingRun(schedule.lastRuns)
    if (run === undefined || (run.problem !== null) === schedule.isFailureMailed) continue
    await outbox.add(mailOfSchedule(schedule, run))
    await ends.markSchedule(schedule.id, run.problem !== null)
  }
}
