import type { NewMail } from '../../deliveries/mail/mail.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import type { ScheduleRun } from '../schedules/last-runs.ts'
import type { Schedule } from '../schedules/schedule.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import { failureOf, jobReport } from './job-report.ts'

/** Returns the mails that an ended job has asked for. Only a job that succeeded sends its document. */
export function mailsOfJob(job: WorkbenchJob, title = job.name): readonly NewMail[] {
  const { id, user, notify: { mail = false, documentTo = [] } = {} } = job
  const report = jobReport({ ...job, name: title })
  const ended = formatTime(job.endedAt ?? job.stateAt)
  const toOwner: NewMail = {
    occasion: id,
    user,
    kind: 'jobs',
    subject: report.title,
    lines: [report.text, `Job ${id} ended at ${ended}.`],
    page: `/jobs/${id}`,
  }
  const toReader = (reader: string): NewMail => ({
    occasion: id,
    user,
    kind: 'documents',
    subject: `${title} (${ended.slice(0, 10)})`,
    lines: [`${user} sends you the document “${title}”, which a job created at ${ended}.`],
    document: { reader, job: id },
  })
  return [...(mail ? [toOwner] : []), ...(failureOf(job) === null ? documentTo.map(toReader) : [])]
}

/** Returns the mail about the run with which a schedule has begun to fail, or has recovered. */
export function mailOfSchedule(
  { id, user, name }: Pick<Schedule, 'id' | 'user' | 'name'>,
  { at, job, problem }: ScheduleRun,
): NewMail {
  const run = `The run of ${formatTime(at)}`
  return {
    occasion: `${id} ${at} ${problem === null}`,
    user,
    kind: 'schedules',
    subject: `Schedule “${name}” ${problem === null ? 'works again' : 'failed'}`,
    lines:
      problem === null
        ? [`${run} succeeded.`]
        : [
            `${run} did not succeed. ${problem}`,
            'You get the next mail when the schedule works again.',
          ],
    page: job === null ? '/schedules' : `/jobs/${job}`,
  }
}
