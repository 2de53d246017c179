import { z } from 'zod'
import type { LiveConfig } from '../../config/live-config.ts'
import { DELIVERY_STATES } from '../../deliveries/delivery.ts'
import { addressOf } from '../../deliveries/mail/addresses.ts'
import { type MailStore, WARNING_KINDS } from '../../deliveries/mail/mail.ts'
import { textList, textOrNull, time } from '../response-fields.ts'
import type { Api } from '../api.ts'
import type { DeepReadonly } from '../deep-readonly.ts'

const muted = z
  .array(z.enum(WARNING_KINDS))
  .max(WARNING_KINDS.length)
  .describe('The kinds of mail that you have turned off.')

const mailResponse = z
  .object({
    address: textOrNull.describe('Your address; null if Atelier knows none.'),
    readerDomains: textList.describe('The domains to which you may send documents.'),
    muted,
    items: z
      .array(
        z.object({
          id: z.string(),
          subject: z.string(),
          reader: textOrNull.describe('The reader of a document; null for a mail to you.'),
          state: z
            .enum(DELIVERY_STATES)
            .describe('delivered means that the mail server has accepted it.'),
          problem: textOrNull.describe('Why the last attempt failed.'),
          createdAt: time,
        }),
      )
      .describe('Your last 20 mails, newest first.'),
  })
  .meta({ id: 'Mail', description: 'Your settings for mail, and your last mails.' })

export type MailJson = DeepReadonly<z.input<typeof mailResponse>>

const getMail = {
  id: 'getMail',
  method: 'get',
  path: '/mail',
  summary: 'Get your settings for mail, and your last mails',
  responses: { 200: { description: 'The settings and mails.', body: mailResponse } },
} as const

const chooseMail = {
  id: 'chooseMail',
  method: 'patch',
  path: '/mail',
  summary: 'Choose which mails you get',
  body: z.strictObject({ muted }),
  responses: { 204: { description: 'The choice was stored.' } },
} as const

export function mailRoutes(
  api: Api,
  {
    store,
    live,
  }: {
    readonly store: Pick<MailStore, 'ofUser' | 'settingsOf' | 'mute'>
    readonly live: Pick<LiveConfig, 'config'>
  },
): void {
  api.add('read', getMail, async ({ user }) => {
    const [settings, mails] = await Promise.all([store.settingsOf(user), store.ofUser(user)])
    const items = mails.map(({ id, subject, reader, state, tries, createdAt }) => {
      return {
        id,
        subject,
        reader,
        state,
        problem: tries.at(-1)?.problem ?? null,
        createdAt: createdAt.toISOString(),
      }
    })
    const address = addressOf(user, settings.email, live.config) ?? null
    return {
      status: 200,
      body: {
        address,
        readerDomains: live.config.mail.reader_domains,
        muted: settings.muted,
        items,
      },
    }
  })

  api.add('jobs', chooseMail, async ({ user, origin, body }) => {
    await store.mute(user, body.muted, origin)
    return { status: 204 }
  })
}
