import { z } from 'zod'
import { MISSED_RULES, OVERLAP_RULES } from '../../jobs/schedules/schedule.ts'
import type { RequestEdit } from '../../jobs/schedules/schedules.ts'
import { lineOfText } from '../request-fields.ts'
import { jobBody } from './job-bodies.ts'

const cron = z
  .string()
  .trim()
  .min(1)
  .max(200)
  .describe(
    'Minute, hour, day of month, month, weekday. An optional sixth field before them sets the seconds. Example: `30 6 * * MON-FRI`. `@hourly`, `@daily`, `@weekly` and `@monthly` also work.',
  )
const timeZone = z
  .string()
  .trim()
  .min(1)
  .max(100)
  .describe('An IANA time zone, such as Europe/Berlin.')
const missed = z
  .enum(MISSED_RULES)
  .describe(
    'What to do about runs that could not start within a minute, for example while all servers were down: skip them, or run once for all of them.',
  )
const overlap = z
  .enum(OVERLAP_RULES)
  .describe('What to do if the previous run is still going: skip the new run, or run both.')
const follows = z
  .string()
  .min(1)
  .max(64)
  .describe('Instead of `cron`: the id of your schedule after whose successful jobs this one runs.')
const enabled = z.boolean().describe('False if the schedule is paused.')
const name = lineOfText(100).describe('A name of your choice. Default: the name of what it runs.')

const ONE_TIMING = { path: ['cron'], error: 'give either cron or follows' }

export const createScheduleBody = z
  .strictObject({
    name: name.default(''),
    cron: cron.optional(),
    follows: follows.optional(),
    timeZone: timeZone.default('UTC'),
    missed: missed.default('skip'),
    overlap: overlap.default('skip'),
    enabled: enabled.default(true),
    request: jobBody,
  })
  .refine(({ request }) => request.textBase64 === undefined, {
    path: ['request', 'textBase64'],
    error: 'a schedule reads its file for each run',
  })
  .refine(({ request }) => request.after === undefined, {
    path: ['request', 'after'],
    error: 'a schedule waits for no job. To run it after another schedule, set follows',
  })
  .refine((body) => (body.cron === undefined) !== (body.follows === undefined), ONE_TIMING)
  .meta({ id: 'CreateSchedule', description: 'A new schedule.' })

export const changeScheduleBody = z
  .strictObject({
    name: name.min(1),
    cron,
    follows,
    timeZone,
    missed,
    overlap,
    enabled,
    request: jobChanges(),
  })
  .partial()
  .refine((body) => body.cron === undefined || body.follows === undefined, ONE_TIMING)
  .meta({
    id: 'ChangeSchedule',
    description:
      'The fields to change. Omitted fields keep their values, also within `request` and its `environment`, `notify` and `results`.',
  })

/** The fields of a job without their defaults, which would overwrite existing values. */
function jobChanges(): z.ZodType<RequestEdit, RequestEdit> {
  const { keyType, valueType } = jobBody.shape.environment.unwrap()
  const environment = z
    .record(keyType, valueType.nullable())
    .describe('Environment variables to set; null removes one.')
  const { textBase64: _, after: _after, ...shape } = jobBody.shape
  const fields = Object.entries({ ...shape, environment }).map(([key, schema]) => {
    const plain: z.ZodType =
      schema instanceof z.ZodDefault ? (schema.unwrap() as z.ZodType) : schema
    return [key, plain.optional()] as const
  })
  return z.strictObject(Object.fromEntries(fields)) as z.ZodType<RequestEdit, RequestEdit>
}
