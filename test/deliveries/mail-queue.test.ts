import type { SMTPServerOptions } from 'smtp-server'
import t, { type Test } from 'tap'
import { configSchema } from '../../src/config/schema.ts'
import { PostgresOpenIdUsers } from '../../src/database/stores/auth/openid-users.ts'
import { PostgresMailStore } from '../../src/database/stores/deliveries/mail-store.ts'
import { mailedEnds } from '../../src/database/stores/jobs/mailed-ends.ts'
import { PostgresScheduleStore } from '../../src/database/stores/jobs/schedule-store.ts'
import { PostgresUserChanges } from '../../src/database/stores/users/user-changes.ts'
import { parseIdentity } from '../../src/auth/openid/identity.ts'
import { mailQueue } from '../../src/deliveries/mail/deliver-mail.ts'
import type { NewMail } from '../../src/deliveries/mail/mail.ts'
import { Outbox } from '../../src/deliveries/mail/outbox.ts'
import { mailEnds } from '../../src/jobs/mail/mail-ends.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { startSmtp } from '../fixtures/network/smtp-server.ts'
import { silent } from '../fixtures/silent-log.ts'

const database = await sharedDatabase(t)
const store = new PostgresMailStore({ database })
t.beforeEach(() =>
  database.query(`truncate atelier.mail_deliveries, atelier.jobs, atelier.schedules, atelier.users, atelier.openid_users cascade;
    insert into atelier.users (user_name) values ('ann')`),
)

const DOCUMENT = Buffer.alloc(100_000, 'ä\r\n.\n')
const to = (reader: string) => ({ kind: 'documents', document: { reader, job: 'j' } }) as const

async function site(t: Test, settings: object = {}, options?: SMTPServerOptions) {
  const smtp = await startSmtp(t, options)
  const live = {
    config: configSchema.parse({
      data: { directory: '/nowhere' },
      mail: { ...smtp.table, ...settings },
    }),
  }
  const outbox = new Outbox({ store, live, deliver: () => undefined })
  const queue = mailQueue({
    store,
    outbox,
    live,
    isLocked: (user) => user === 'locked',
    readDocument: async () => ({
      attachments: [{ filename: 'a.html', content: DOCUMENT }],
      unwritten: [],
    }),
    log: silent,
  })
  /** Lets this time pass for the queue, and sends what is due. */
  const after = async (time = '0 s') => {
    await database.query('update atelier.mail_deliveries set next_at = next_at - $1::interval', [
      time,
    ])
    await queue.run(new AbortController().signal)
  }
  const send = async (mail: Partial<NewMail> = {}) => {
    await outbox.add({
      occasion: 'one',
      user: 'ann',
      kind: 'schedules',
      subject: 'Hello',
      lines: ['Text'],
      ...mail,
    })
    await after()
  }
  const arrived = () => smtp.mails.map(({ recipients, subject }) => `${recipients} ${subject}`)
  return { ...smtp, outbox, after, send, arrived }
}

/** Returns the options of a server that gives these responses to recipients. */
const refusing = (responses: ReadonlyMap<string, string>): SMTPServerOptions => ({
  onRcptTo({ address }, _session, done) {
    const [status, ...words] = responses.get(address)?.split(' ') ?? []
    const error = Object.assign(new Error(words.join(' ')), { responseCode: Number(status) })
    done(status === undefined ? null : error)
  },
})

const states = async (user = 'ann') => (await store.ofUser(user)).map(({ state }) => state)

t.test('a mail is sent once, and its text stays text', async (t) => {
  const { send, mails } = await site(t)
  const mail = {
    kind: 'jobs',
    subject: 'Ü\r\nBcc: eve@example.net',
    lines: ['.', '<b>RCPT TO:<eve@example.net>'],
  } as const
  await send(mail)
  await send(mail)
  t.strictSame(
    mails.map(({ recipients, bcc, html, text }) => [recipients, bcc, html, text?.trim()]),
    [['ann@example.com', undefined, undefined, mail.lines.join('\n')]],
  )
})

t.test(
  'a refused mail waits without holding up others, and the owner hears of an unknown reader',
  async (t) => {
    const responses = new Map([
      ['late@example.org', '554 5.7.1 Relay access denied'],
      ['gone@example.org', '550 5.1.1 User unknown'],
    ])
    const { send, after, arrived, mails } = await site(t, {}, refusing(responses))
    for (const name of ['late', 'now', 'gone']) await send(to(`${name}@example.org`))
    t.match(await store.delayed(), { count: 1, problem: /Relay access denied/ })
    responses.clear()
    await after('1 hour')
    t.strictSame(arrived(), [
      'now@example.org Hello',
      'ann@example.com Not sent: Hello',
      'late@example.org Hello',
    ])
    t.equal(await store.delayed(), undefined)
    t.ok(DOCUMENT.equals(Buffer.from(mails[0]?.attachments[0]?.content as ArrayBuffer)))
  },
)

t.test("no mail is lost in an hour's outage", async (t) => {
  const { send, after, faults, arrived } = await site(t)
  faults.connections = 421
  await send()
  for (let minute = 0; minute < 60; minute++) await after('1 minute')
  t.strictSame(await states(), ['waiting'])
  faults.connections = undefined
  await after('70 minutes')
  t.strictSame(arrived(), ['ann@example.com Hello'])
})

t.test('a mail expires after five days', async (t) => {
  const { send, after, faults } = await site(t, { tls: 'off' })
  faults.connections = 554
  await send()
  let hours = 0
  while ((await states())[0] === 'waiting') {
    const wait = (await store.untilDue()) ?? 0
    t.ok(wait < 3.5 * 3_600_000)
    hours += wait / 3_600_000
    await after(`${wait + 1} ms`)
  }
  t.ok(hours > 5 * 24 && hours < 6 * 24, `${hours} hours`)
})

const WITHOUT_TLS = { disabledCommands: ['STARTTLS'], allowInsecureAuth: true }
for (const [title, settings, options, state] of [
  ['a server without TLS', {}, WITHOUT_TLS, 'waiting'],
  ['TLS switched off', { tls: 'off' }, WITHOUT_TLS, 'delivered'],
  ['implicit TLS', { tls: 'implicit' }, { secure: true }, 'delivered'],
  ['an unknown authority', { ca_file: undefined }, {}, 'waiting'],
  ['a wrong password', { password: 'wrong' }, {}, 'waiting'],
  ['no address', { domain: undefined }, {}, 'failed'],
] as const) {
  t.test(`with ${title}, a mail is ${state}`, async (t) => {
    await (await site(t, settings, options)).send()
    t.strictSame(await states(), [state])
  })
}

t.test('without mail.host, a node makes no attempt', async (t) => {
  await (await site(t, { host: undefined })).send()
  t.equal((await store.ofUser('ann'))[0]?.attempts, 0)
})

t.test('reader and owner hear of a document that the server finds too large', async (t) => {
  const { send, mails, arrived } = await site(t, {}, { size: 50_000 })
  await send(to('bob@example.org'))
  t.strictSame(arrived(), ['bob@example.org Hello', 'ann@example.com Not sent in full: Hello'])
  for (const { text } of mails) t.match(text, 'larger than the mail server allows')
})

t.test(
  'locked users, muted kinds and other domains send nothing, and a limit is announced',
  async (t) => {
    const { send, arrived } = await site(t, { per_day: 2 })
    await store.mute('ann', ['servers'])
    await send({ kind: 'servers' })
    await send({ user: 'locked', ...to('bob@example.org') })
    await send(to('eve@example.net'))
    for (const occasion of '1234') await send({ occasion, subject: occasion })
    const subjects = ['Not sent: Hello', '1', '2', 'Some of your mails are not sent']
    t.strictSame(
      arrived(),
      subjects.map((subject) => `ann@example.com ${subject}`),
    )
  },
)

t.test(
  "the provider's verified address wins, follows a rename, and passes to no heir",
  async (t) => {
    const { outbox } = await site(t)
    const rules = { user: 'name', domains: [], trustsPlainNames: false, groups: [] }
    const signIn = (email_verified: boolean) =>
      new PostgresOpenIdUsers({ database }).save(
        parseIdentity({ name: 'ann', email: 'a@example.net', email_verified }, rules),
      )
    await signIn(false)
    t.equal(await outbox.addressOf('ann'), 'ann@example.com')
    await signIn(true)
    await new PostgresUserChanges({ database }).rename('ann', 'anna')
    t.strictSame(
      [await outbox.addressOf('anna'), await outbox.addressOf('ann')],
      ['a@example.net', 'ann@example.com'],
    )
  },
)

t.test(
  'an owner hears of the first failure and the recovery, and only a success has a document',
  async (t) => {
    const { outbox, after, arrived, mails } = await site(t)
    const schedules = new PostgresScheduleStore({ database })
    await database.query(`insert into atelier.schedules (id, user_name, name, cron, time_zone, missed, overlap, enabled, request, next_at)
    values ('s', 'ann', 'nightly', '', 'Asia/Tokyo', 'skip', 'skip', true, '{"environment": {}}', '2026-01-01')`)
    const news = async () => {
      mails.length = 0
      await Promise.all([1, 2].map(() => mailEnds(mailedEnds(database), outbox)))
      await after()
      t.notMatch(JSON.stringify(mails), 'PASSWORD')
      return arrived()
        .map((each) => each.replace(/ \(.*/, ''))
        .toSorted()
    }
    const run = async (code: number) => {
      await database.query(
        `insert into atelier.jobs (id, user_name, name, kind, node, schedule, state, exit_code, reason, ended_at, notify)
       values (gen_random_uuid(), 'ann', 'a.qmd', 'report', 'n1', 's', 'Finished', $1, 'It ended with exit code 1: PASSWORD', now(), $2)`,
        [code, { documentTo: ['bob@example.org'] }],
      )
      return news()
    }
    const failed = ['ann@example.com Schedule “nightly” failed']
    t.strictSame(await run(0), ['bob@example.org nightly'])
    t.strictSame([await run(1), await run(1)], [failed, []])
    t.strictSame(await run(0), [
      'ann@example.com Schedule “nightly” works again',
      'bob@example.org nightly',
    ])
    await database.query('update atelier.schedules set next_at = $1', [new Date()])
    for (const schedule of await schedules.list())
      await schedules.pass(schedule, null, 'A run was missed.')
    t.strictSame(await news(), ['ann@example.com Schedule “nightly” did not run'])
    t.match(mails[0]?.text, 'GMT+9')
    const { lastRuns = [] } = (await schedules.get('s')) ?? {}
    t.equal(
      lastRuns.map(({ outcome }) => outcome).join(' '),
      'skipped succeeded failed failed succeeded',
    )
    t.equal(await schedules.lastSuccess('s'), lastRuns[1]?.job)
    t.strictSame(await run(1), failed, 'the missed run hides no failure')
  },
)

t.test('a node that is late stores no mail for an erased user', async (t) => {
  await new PostgresUserChanges({ database }).erase('ann', ':erased-1')
  await (await site(t)).send()
  t.strictSame(await states(), [])
})
