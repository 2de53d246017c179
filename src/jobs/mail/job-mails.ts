import type { NewMail } from '../../deliveries/mail/mail.ts'
import { formatForMail } from '../../system/formats/format-time.ts'
import type { Sweep } from '../groups/group-store.ts'
import { progressWords, sweepOutcome } from '../groups/sweep-words.ts'
import { hasDocument } from '../requests/job-result.ts'
import type { ScheduleRun } from '../schedules/last-runs.ts'
import type { Schedule } from '../schedules/schedule.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import { describeFailure, jobReport } from './job-report.ts'

export type ScheduleLabel = Pick<Schedule, 'name' | 'timeZone'>

/** A schedule whose last run had a warning for which its next run will fail. */
export type DoomedSchedule = Pick<Schedule, 'id' | 'user' | 'name'>

/** Returns the mails that an ended job has asked for. Only a job that succeeded sends its document. */
export function mailsOfJob(job: WorkbenchJob, schedule: ScheduleLabel | null): readonly NewMail[] {
  const { name: title } = schedule ?? job
  const { id, user, notify: { mail = false, documentTo = [] } = {} } = job
  const report = jobReport({ ...job, name: title })
  const ended = formatForMail(job.endedAt ?? job.stateAt, schedule?.timeZone)
  const toOwner: NewMail = {
    occasion: id,
    user,
    kind: 'jobs',
    subject: report.title,
    lines: [report.text, `Job ${id} ended at ${ended}.`],
    page: `/jobs/${id}`,
  }
  const what = hasDocument(job.kind) ? 'document' : 'files of'
  const toReader = (reader: string): NewMail => ({
    occasion: id,
    user,
    kind: 'documents',
    subject: `${title} (${ended})`,
    lines: [`${user} sends you the ${what} “${title}”, which a job created at ${ended}.`],
    document: { reader, job: id },
  })
  return [
    ...(mail ? [toOwner] : []),
    ...(describeFailure(job) === null ? documentTo.map(toReader) : []),
  ]
}

/** Returns the mail about a sweep that has ended. If it is repeated, it ends at another time, and gets another mail. */
export function mailOfSweep(sweep: Sweep): NewMail {
  const { id, user, name, endedAt } = sweep
  return {
    occasion: `${id} ${endedAt?.getTime() ?? progressWords(sweep)}`,
    user,
    kind: 'jobs',
    subject: `Sweep “${name}” ${sweepOutcome(sweep) === 'Finished' ? 'succeeded' : 'did not succeed'}`,
    lines: [`Sweep ${id}: ${progressWords(sweep)}.`],
    page: `/sweeps/${id}`,
  }
}

/** Returns the mail about the run with which a schedule has begun to fail, or has recovered. */
export function mailOfSchedule(
  { id, user, name, timeZone }: ScheduleLabel & Pick<Schedule, 'id' | 'user'>,
  { at, job, outcome, problem }: ScheduleRun,
): NewMail {
  const run = `The run of ${formatForMail(at, timeZone)}`
  const trouble = outcome === 'skipped' ? 'did not run' : 'failed'
  return {
    occasion: `${id} ${at} ${outcome}`,
    user,
    kind: 'schedules',
    subject: `Schedule “${name}” ${problem === null ? 'works again' : trouble}`,
    lines:
      problem === null
        ? [`${run} succeeded.`]
        : [
            `${run} did not succeed. ${problem}`,
            'If this repeats, you get no further mail until the result changes.',
          ],
    page: job === null ? '/schedules' : `/jobs/${job}`,
  }
}

/** Returns the mail that warns an owner after the upgrade from 0.5.0. It leaves out the warning, which is a line of output. */
export function mailOfDoomedSchedule({ id, user, name }: DoomedSchedule): NewMail {
  return {
    occasion: `${id} upgrade`,
    user,
    kind: 'schedules',
    subject: `Schedule “${name}” is likely to fail after an upgrade of Atelier`,
    lines: [
      'Its last run had a warning, because it could not do exactly what its file or project asks for. Such runs now fail.',
      `Fix the cause that the warning names. To run it as before: atelier schedule edit ${id} --allow-fallback`,
    ],
    page: '/schedules',
  }
}
