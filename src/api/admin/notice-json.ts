import { z } from 'zod'
import { SEVERITIES, type Notice } from '../../notices/notice.ts'
import { time } from '../response-fields.ts'
import type { DeepReadonly } from '../deep-readonly.ts'

const moment = z.iso.datetime({ offset: true }).transform((text) => new Date(text))

const text = z
  .string()
  .trim()
  .min(1)
  .max(1000)
  .regex(/^(?:[^\p{Cs}\p{Cc}]|\n)*$/u, 'must not contain control characters')
  .describe('Plain text; line breaks are allowed.')

const given = {
  text,
  severity: z.enum(SEVERITIES),
  from: moment.nullable().describe('When to start showing the notice; null for now.'),
  until: moment
    .nullable()
    .describe('When to stop showing it; null to show it until it is deleted.'),
  dismissible: z.boolean().describe('True if users can dismiss it.'),
}

export const noticeBody = z
  .strictObject({
    text,
    severity: given.severity.default('info'),
    from: given.from.default(null),
    until: given.until.default(null),
    dismissible: given.dismissible.default(true),
  })
  .meta({ id: 'NewNotice', description: 'The content of a new notice.' })

export const noticeChanges = z
  .strictObject(given)
  .partial()
  .meta({ id: 'NoticeChanges', description: 'The fields of a notice to change.' })

export const noticeResponse = z
  .object({
    id: z.string(),
    text: z.string().describe('Plain text.'),
    severity: z.enum(SEVERITIES),
    from: time.describe('When the notice is first shown.'),
    until: time
      .nullable()
      .describe('When to stop showing it; null to show it until it is deleted.'),
    dismissible: z.boolean().describe('True if users can dismiss it.'),
    createdBy: z.string(),
    createdAt: time,
    version: z.int().describe('Increases with every change.'),
  })
  .meta({ id: 'Notice', description: 'A message from administrators to all users.' })

/** Notices, highest severity first. */
export const noticesResponse = z.object({ items: z.array(noticeResponse) })

export type NoticeJson = DeepReadonly<z.input<typeof noticeResponse>>

export function noticeJson({ beginsAt, endsAt, createdAt, ...reported }: Notice): NoticeJson {
  return {
    ...reported,
    from: beginsAt.toISOString(),
    until: endsAt?.toISOString() ?? null,
    createdAt: createdAt.toISOString(),
  }
}
