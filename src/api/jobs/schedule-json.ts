import { z } from 'zod'
import { MISSED_RULES, OVERLAP_RULES, type Schedule } from '../../jobs/schedules/schedule.ts'
import { optionalText, textOrNull, time } from '../response-fields.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { iso, jobResponse } from './job-json.ts'
import { plainName } from '../../jobs/requests/job-variables.ts'
import { revisionOf } from '../../jobs/schedules/revision.ts'
import { RUN_OUTCOMES } from '../../jobs/schedules/last-runs.ts'

export const scheduleResponse = z
  .object({
    id: z.string(),
    user: z.string().describe('The owner.'),
    name: z.string().describe('The name that the owner gave it.'),
    cron: z.string().describe('Empty if it follows another schedule.'),
    follows: z.string().nullish().describe('The schedule after whose successful jobs it runs.'),
    timeZone: z.string(),
    missed: z.enum(MISSED_RULES),
    overlap: z.enum(OVERLAP_RULES),
    enabled: z.boolean().describe('False if the schedule is paused.'),
    request: jobResponse
      .pick({
        name: true,
        kind: true,
        script: true,
        command: true,
        args: true,
        environmentNames: true,
        workingDirectory: true,
        python: true,
        kernel: true,
        r: true,
        cluster: true,
        options: true,
        profile: true,
        webhook: true,
        notify: true,
        results: true,
        retries: true,
      })
      .describe('The job that runs each time.'),
    pythonEnvironment: optionalText.describe(
      'The path of the Python environment that the schedule keeps, unless a Python is chosen. It changes with the folder of the job, or if you set `request.python` to `default`.',
    ),
    nextAt: time
      .nullable()
      .describe('The next run; null if the schedule is paused or never runs again.'),
    lastAt: time.nullable().describe('The scheduled time of the last run.'),
    lastJob: textOrNull.describe('The id of the last job.'),
    lastProblem: textOrNull.describe(
      'Why the last run could not start, as a sentence; null after a successful start.',
    ),
    lastProblemAt: time.nullable(),
    lastRuns: z
      .array(
        z.object({
          at: time,
          job: textOrNull.describe('Null for a run that was skipped, missed or refused.'),
          outcome: z.enum(RUN_OUTCOMES),
          problem: textOrNull.describe('Why it failed or was skipped.'),
        }),
      )
      .optional()
      .describe('The last ten runs, newest first; missing before the first.'),
    lastSuccess: optionalText.describe(
      'The id of the newest job that succeeded. Only the request for one schedule returns it.',
    ),
    createdAt: time,
    version: z.int().describe('Increases with every change.'),
    revision: optionalText.describe(
      'Changes with its settings, but not with a run or a pause. Only the owner gets it.',
    ),
  })
  .meta({ id: 'Schedule', description: 'Submits a job at regular times.' })

export type ScheduleJson = DeepReadonly<z.input<typeof scheduleResponse>>

/** Converts a schedule to `scheduleResponse`. Only the owner sees the URL of its webhook. */
export function scheduleJson(schedule: Schedule, reader: string): ScheduleJson {
  const { attempts: _, request, nextAt, lastAt, lastProblemAt, createdAt, ...plain } = schedule
  const { environment, keptEnvironment, followsFirstLine: _follows, webhook, ...reported } = request
  return {
    ...plain,
    request: {
      ...reported,
      environmentNames: Object.keys(environment).map(plainName),
      webhook: schedule.user === reader ? webhook : null,
    },
    ...(schedule.user === reader && { revision: revisionOf(schedule) }),
    ...(keptEnvironment && { pythonEnvironment: keptEnvironment }),
    nextAt: iso(nextAt),
    lastAt: iso(lastAt),
    lastProblemAt: iso(lastProblemAt),
    createdAt: createdAt.toISOString(),
  }
}
