import { createHash } from 'node:crypto'
import type { LiveConfig } from '../../config/live-config.ts'
import { addressOf } from './addresses.ts'
import { type MailStore, type NewMail, WARNING_KINDS } from './mail.ts'

interface OutboxDeps {
  readonly store: Pick<MailStore, 'add' | 'settingsOf'>
  readonly live: Pick<LiveConfig, 'config'>
  /** Called for each new mail. */
  readonly deliver: () => void
}

/** Queues mails within the limits of their users. Every method throws DATABASE_UNAVAILABLE. */
export class Outbox {
  readonly #deps: OutboxDeps

  constructor(deps: OutboxDeps) {
    this.#deps = deps
  }

  async addressOf(user: string): Promise<string | undefined> {
    const { store, live } = this.#deps
    return addressOf(user, (await store.settingsOf(user)).email, live.config)
  }

  async add({ occasion, user, kind, subject, lines, page, document }: NewMail): Promise<void> {
    const { store, live, deliver } = this.#deps
    const { public_url: site } = live.config.routing
    const { reader = null, job = null } = document ?? {}
    // Several nodes may notice the same event. They compute the same id, so the queue accepts the mail once.
    const id = createHash('sha256')
      .update(JSON.stringify([user, kind, occasion, reader?.toLowerCase()]))
      .digest('hex')
      .slice(0, 32)
    const body = [
      ...lines,
      ...(site !== undefined && page !== undefined ? ['', site + page] : []),
      ...(WARNING_KINDS.some((each) => each === kind)
        ? ['', 'You can turn these mails off on the page Settings.']
        : []),
    ].join('\n')
    const most = live.config.mail.per_day
    const problem = `You have reached the limit of ${most} mails about ${kind} in 24 hours.`
    const state = await store.add({ id, user, kind, subject, body, reader, job }, { most, problem })
    if (state === 'waiting') deliver()
    if (state !== 'failed' || kind === 'unsent') return
    await this.add({
      occasion: `${kind} ${new Date().toISOString().slice(0, 10)}`,
      user,
      kind: 'unsent',
      subject: 'Some of your mails are not sent',
      lines: [problem, 'The page Settings lists your last mails.'],
      page: '/settings',
    })
  }
}
