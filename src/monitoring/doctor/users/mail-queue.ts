import { PostgresMailStore } from '../../../database/stores/deliveries/mail-store.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { type Check, ok, warning } from '../check.ts'

/** Shows why mails wait, which includes the refusals that the check `mail` cannot provoke. */
export const mailQueue: Check = {
  name: 'mail-queue',
  area: 'users',
  looksAt: 'mails that wait for a retry',
  isFor: (config) => config.mail.host !== undefined,
  dependsOn: ['database'],
  async run({ database }) {
    const delayed = await new PostgresMailStore({ database: await database() }).delayed()
    if (delayed === undefined) return ok('No mail waits for a retry.')
    const age = formatCount(Math.ceil(delayed.seconds / 60), 'minute')
    return warning(
      `Atelier has ${formatCount(delayed.count, 'mail')} to retry, the oldest for ${age}. The last problem: ${delayed.problem}`,
      'Fix the cause before the mails expire, after five days. Atelier retries each about every three hours or sooner. docs/administrators/mail.md lists the usual errors.',
    )
  },
}
