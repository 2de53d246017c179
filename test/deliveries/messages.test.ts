import { PassThrough } from 'node:stream'
import t from 'tap'
import { configSchema } from '../../src/config/schema.ts'
import { chatMessage } from '../../src/deliveries/webhooks/chat-message.ts'
import {
  jobRequest,
  type PartialJobRequest,
  repeatedRequest,
} from '../../src/jobs/requests/job-request.ts'
import { checkNotify } from '../../src/jobs/mail/check-notify.ts'
import { mailsOfWorkAtRisk } from '../../src/nodes/work-at-risk.ts'
import { workbenchJob } from '../fixtures/jobs/job.ts'
import { session } from '../fixtures/sessions/session.ts'
import { documentReader } from '../../src/api/mail/read-document.ts'

const MAIL = { host: 'smtp.invalid', from: 'a@example.com', reader_domains: ['Example.org'] }

const check = (request: PartialJobRequest, mail: object = MAIL) =>
  checkNotify(
    {
      live: { config: configSchema.parse({ data: { directory: '/nowhere' }, mail }) },
      store: { settingsOf: async () => ({ muted: [], email: null }) },
    },
    'ann',
    jobRequest({ script: '/a.ipynb', ...request }),
  )

t.test('a document goes only to one plain address in an allowed domain', async (t) => {
  await t.resolves(check({ notify: { documentTo: ["O'Brien@EXAMPLE.org"] } }))
  for (const reader of [
    'a@example.net',
    'a@bad-example.org',
    'a@sub.example.org',
    'a@example.net,b@example.org',
    'a%example.net@example.org',
    '"a@example.net"@example.org',
    'a@example.org\n',
  ]) {
    await t.rejects(
      check({ notify: { documentTo: [reader] } }),
      { code: 'BAD_REQUEST' },
      JSON.stringify(reader),
    )
  }
})

t.test('a job is refused if it asks for what would not happen', async (t) => {
  await t.rejects(check({ notify: { mail: true } }, {}), /mail\.host/)
  await t.rejects(check({ notify: { mail: true } }), /mail\.domain/)
  await t.rejects(
    check({ script: '/a.R', notify: { documentTo: ['a@example.org'] } }),
    /Only reports/,
  )
  await t.rejects(check({ notify: { webhookFormat: 'slack' } }), /needs the URL/)
})

t.test("a user's text neither mentions nor formats in a chat", async (t) => {
  const text = '<!channel> ``` @all'
  t.notMatch(JSON.stringify(chatMessage('slack', text, undefined)), /<|"type":"mrkdwn"/)
  t.strictSame(chatMessage('mattermost', text, 'https://a.example'), {
    text: "```text\n‹!channel> ''' @all\n```\nhttps://a.example",
  })
  t.match(
    JSON.stringify(chatMessage('teams', text, undefined)),
    JSON.stringify({ type: 'TextRun', text }),
  )
})

t.test('a deadline and a lost server each cause one mail that lists the work', async (t) => {
  const now = session().stateAt.getTime()
  const deadlineOf = ({ node }: { node: string }) =>
    node === 'drained' ? { at: new Date(now + 1000), reason: 'Kernel' } : undefined
  const work = [
    session({ user: 'ann', name: 'a', node: 'drained', state: 'Idle' }),
    session({ user: 'ann', name: 'ended', node: 'drained', state: 'Stopped' }),
    workbenchJob({ name: 'b', node: 'drained', state: 'Running' }),
    workbenchJob({ name: 'c', node: 'dead', state: 'Lost' }),
    workbenchJob({ name: 'safe', node: 'other', state: 'Running' }),
  ]
  const mailsAt = (time: number) =>
    mailsOfWorkAtRisk(work, { ofSession: deadlineOf, ofJob: deadlineOf }, time)
  t.strictSame(
    mailsAt(now).map(({ kind, lines }) => [kind, ...lines.filter((line) => line.startsWith('-'))]),
    [
      ['deadlines', '- Session “a”', '- Job “b”'],
      ['servers', '- Job “c”'],
    ],
  )
  t.strictSame(mailsAt(now + 2 * 86_400_000), [])
})

t.test('no document goes to a removed reader, or after an edit', async (t) => {
  const notify = { documentTo: ['stays@example.org'] }
  const job = workbenchJob({ id: 'j', kind: 'report', schedule: 's', notify, endedAt: new Date(0) })
  const entries = [{ name: 'a.j.html', modifiedAt: new Date(60_000).toISOString() }]
  const read = documentReader({
    jobs: { get: async () => job },
    schedules: { get: async () => ({ request: { notify } }) },
    fileServers: {
      request: async () => ({ entries }),
      // What print-reader-files.sh prints for a job without files.
      open: async () => ({ body: new PassThrough().end('end\n') }),
    },
    homeOf: async () => '/home/ann',
  } as unknown as Parameters<typeof documentReader>[0])
  t.equal(await read({ user: 'ann', job: 'j', reader: 'left@example.org' }, 1), 'removed reader')
  t.equal(await read({ user: 'ann', job: 'j', reader: 'stays@example.org' }, 1), 'changed')
  t.equal(repeatedRequest(job).notify, undefined)
})

t.test('a reader gets no file that a simultaneous job names for other readers', async (t) => {
  const jobFor = (reader: string, startedAt: number, endedAt: number) =>
    workbenchJob({
      id: reader,
      kind: 'python',
      notify: { documentTo: [reader], files: ['*.csv'] },
      startedAt: new Date(startedAt),
      endedAt: new Date(endedAt),
    })
  const north = jobFor('north', 2000, 4000)
  const readBeside = (south: typeof north) =>
    documentReader({
      jobs: { get: async () => north, list: async () => [south, north] },
      fileServers: {
        open: async () => ({ body: new PassThrough().end('pattern\n3 9 south.csv\nend\n') }),
      },
      homeOf: async () => '/home/ann',
    } as never)({ user: north.user, job: 'north', reader: 'north' }, 1)
  t.equal(await readBeside(jobFor('south', 1000, 3000)), 'shared')
  t.equal(await readBeside(jobFor('south', 0, 1000)), 'too large', 'an earlier job does not matter')
})
