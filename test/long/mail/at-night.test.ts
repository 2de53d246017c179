import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { execa } from 'execa'
import t from 'tap'
import type { ScheduleJson } from '../../../src/api/jobs/schedule-json.ts'
import { checkPage } from '../../browser/scene-check.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { createToken } from '../../fixtures/clients/laptop.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { parameterNotebook } from '../../fixtures/jobs/parameter-notebook.ts'
import { SMTP_PASSWORD, startSmtp } from '../../fixtures/network/smtp-server.ts'
import { leaksOf } from '../../fixtures/secrets.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'

const { table, mails, faults, untilMail } = await startSmtp(t)
const messages: string[] = []
const chat = createServer(
  (request, response) =>
    void text(request).then((body) => response.end(String(messages.push(body)))),
).listen(0, '127.0.0.1')
await once(chat, 'listening')
t.teardown(() => chat.close().closeAllConnections())
const chatHost = `127.0.0.1:${(chat.address() as AddressInfo).port}`
const cluster = await startTestCluster(t, {
  nodes: 2,
  inheriting: true,
  settings: {
    mail: { ...table, document_limit_mib: 1 },
    jobs: { webhook_hosts: [chatHost] },
    credentials: {
      git: { kind: 'gitea', url: `http://${chatHost}`, client_id: 'a', client_secret: 'made-up' },
    },
    cluster: { lease_seconds: 10 },
  },
})
const [one, two] = cluster.nodes as [TestNode, TestNode]
const user = await cluster.signIn(one)
const scripts = await JobScripts.in(await dataDirectory(t))
const env = {
  ATELIER_ADDRESS: one.address,
  ATELIER_TOKEN: (await createToken(user, ['read', 'jobs'])).token,
}
const atelier = async (...words: string[]) =>
  (await execa(process.execPath, [BUILT_PROGRAM, ...words], { env, extendEnv: false })).stdout

await t.test('the command and the doctor check the set-up', async (t) => {
  const config = ['--config', join(one.directory, 'atelier.toml')]
  await atelier('mail', 'test', 'root@example.com', ...config)
  t.equal((await untilMail(/Test mail/)).recipients, 'root@example.com')
  await t.rejects(
    atelier('doctor', '--only', 'mail', ...config, '--set', 'mail.tls=off'),
    /mail server failed/,
  )
})

await t.test('a schedule sends its notebook, and tells its owner when it fails', async (t) => {
  const script = join(scripts.directory, 'sales.ipynb')
  const hook = ['--webhook', `http://${chatHost}/`, '--webhook-format', 'slack']
  const run = async (code: string) => {
    await writeFile(script, parameterNotebook('year = 2000', code))
    const id = await atelier('schedule', 'run', 'Sales', '--id-only')
    return untilJob(user, id, { state: 'Finished' }, WAIT_LIMIT_MS)
  }
  await writeFile(script, parameterNotebook('year = 2000'))
  const words = [
    '--cron',
    '0 0 29 2 *',
    '--name',
    'Sales',
    '--send-to',
    'bob@example.org',
    '--env',
    'WORD=private',
    ...hook,
  ]
  const { id } = JSON.parse(
    await atelier('schedule', 'create', script, 'year=2026', ...words, '--json'),
  ) as ScheduleJson
  const good = await run('print(year + 1000)')
  const {
    attachments: [document],
  } = await untilMail(/^Sales/)
  t.equal(document?.filename, 'sales.html')
  const html = Buffer.from(document?.content as ArrayBuffer).toString()
  t.match(html, '3026')
  t.notMatch(html, '>year<')

  await run('import os; raise Exception(os.environ["WORD"])')
  await untilMail(/“Sales” failed/)
  await until(() => messages.length === 2)
  t.match(messages.join(), /"text":"Job “Sales” succeeded.*failed. It ended with exit code 1\./)
  t.notMatch(JSON.stringify([mails, messages]), 'private')
  t.match(await atelier('schedule', 'list'), /1 of 2 +It ended with exit code 1/)

  const { page, signIn, screenshot } = await openBrowser(t)
  await signIn(user)
  for (const [path, shown] of [
    ['', 'A schedule is failing'],
    ['schedules', '1 of 2 succeeded'],
    ['settings', 'Your last mails'],
  ] as const) {
    await page.goto(`${one.address}/${path}`)
    await checkPage(t, {
      page,
      screenshot,
      name: `mail-${path}`,
      complete: () => page.getByText(shown).waitFor(),
    })
  }
  await page.goto(`${one.address}/schedules/${id}/result`)
  await page.waitForURL(`**/jobs/${good.id}`)

  await run('print(("x" * 999 + "\\n") * 1100)')
  await untilMail(/works again/)
  t.match((await untilMail(/^Not sent in full: Sales/)).text, 'larger than 1 MiB')
  const toReader = mails.filter(({ recipients }) => recipients === 'bob@example.org')
  t.strictSame(
    toReader.map(({ attachments }) => attachments.length),
    [1, 0],
    'the failed run sent nothing',
  )
  const edited = JSON.parse(
    await atelier('schedule', 'edit', 'Sales', '--no-send-to', '--json'),
  ) as ScheduleJson
  t.strictSame(edited.request.notify, { webhookFormat: 'slack' })
})

await t.test(
  'an upgrade names a schedule that relied on a fallback, and tells its owner',
  async (t) => {
    const script = await scripts.write('old.sh', 'exit 0')
    const words = ['--cron', '0 0 29 2 *', '--name', 'Old', '--json']
    const { id } = JSON.parse(await atelier('schedule', 'create', script, ...words)) as ScheduleJson
    const job = await atelier('schedule', 'run', id, '--id-only')
    await untilJob(user, job, { state: 'Finished' }, WAIT_LIMIT_MS)
    const warning = "The notebook's kernel thesis is not available, so this job uses python3."
    await cluster.db.query(
      `update atelier.jobs set warnings = $2, created_at = now() - interval '1 day' where id = $1`,
      [job, JSON.stringify([warning])],
    )
    t.match((await untilMail(/“Old” is likely to fail/)).text, `edit ${id} --allow-fallback`)
    const config = ['--config', join(one.directory, 'atelier.toml')]
    t.match(await atelier('doctor', '--only', 'failing-schedules', ...config), id)
  },
)

await t.test(
  'readers get HTML and the files of this run, and nothing after an early end',
  async (t) => {
    const script = join(scripts.directory, 'stock.ipynb')
    const run = async (code: string) => {
      await writeFile(script, parameterNotebook('hidden = 1', code))
      const id = await atelier('schedule', 'run', 'Stock', '--id-only')
      t.equal((await untilJob(user, id, { state: 'Finished' }, WAIT_LIMIT_MS)).exitCode, 0)
      const [mail] = await until(async () => {
        const rows = await cluster.db.query(
          `select state from atelier.mail_deliveries where job = $1 and state <> 'waiting'`,
          [id],
        )
        return rows.length > 0 && rows
      })
      return mail
    }
    const toReader = () => mails.filter(({ recipients }) => recipients === 'eva@example.org')
    await writeFile(script, parameterNotebook('hidden = 1'))
    const words =
      '--name Stock --html without-code --keep 1 --send-to eva@example.org --send-file *.csv'
    await atelier('schedule', 'create', script, '--cron', '0 0 29 2 *', ...words.split(' '))
    await run('open("monday.csv", "w").write("1")')
    t.match(await run('import sys; sys.exit(0)'), { state: 'failed' })
    const [, complete] = (
      JSON.parse(await atelier('job', 'list', '--json')) as {
        items: { id: string; schedule: string }[]
      }
    ).items
    const { page, signIn } = await openBrowser(t)
    await signIn(user)
    await page.goto(`${one.address}/schedules/${complete?.schedule}/result`)
    await page.waitForURL(`**/jobs/${complete?.id}`)
    await run('open("tuesday.csv", "w").write("2")')
    await run('pass')
    t.match((await untilMail(/^Not sent in full: Stock/)).text, 'did not write *.csv')
    t.strictSame(
      toReader().map(({ attachments }) => attachments.map(({ filename }) => filename)),
      [['stock.html', 'monday.csv'], ['stock.html', 'tuesday.csv'], ['stock.html']],
    )
    t.notMatch(
      Buffer.from(toReader()[0]?.attachments[0]?.content as ArrayBuffer).toString(),
      '>hidden<',
    )
    const edit = ['schedule', 'edit', 'Stock', '--no-send-to', '--no-html', '--json']
    const { request } = JSON.parse(await atelier(...edit)) as ScheduleJson
    t.strictSame([request.notify, request.results], [undefined, { keep: 1 }])

    const table = await scripts.write('table.sh', 'echo 3 >table.tsv')
    await atelier(
      'job',
      'submit',
      table,
      '--send-to',
      'eva@example.org',
      '--send-file',
      'table.tsv',
    )
    t.equal((await untilMail(/^table.sh/)).attachments[0]?.filename, 'table.tsv')
  },
)

await t.test(
  'if the sending node is killed, the mail is repeated with its Message-ID',
  async (t) => {
    faults.isSilent = true
    await atelier('job', 'submit', await scripts.write('long.sh', ''), '--mail')
    const { messageId } = await untilMail(/“long.sh” succeeded/)
    await Promise.all([one.kill(), two.kill()])
    faults.isSilent = false
    // Instead of waiting three minutes.
    await cluster.db.query('update atelier.mail_deliveries set held_until = now()')
    await Promise.all([one.start(), two.start()])
    t.ok(await until(() => mails.filter((each) => each.messageId === messageId).length === 2))
  },
)

await t.test('an owner hears of a lapsed connection, a deadline and a lost server', async (t) => {
  const { id } = await submit(user, { script: await scripts.held('held.sh') })
  const job = await untilJob(user, id, { state: 'Running' }, WAIT_LIMIT_MS)
  await cluster.db.query(
    `insert into atelier.kept_credentials (user_name, name, ends_at) values ($1, 'git', now())`,
    [job.user],
  )
  await user.request('POST', `/api/v1/nodes/${job.node}/drain`, {
    deadline: new Date(Date.now() + 3_600_000),
    reason: 'New kernel',
  })
  t.match((await untilMail(/maintenance stops/)).text, /New kernel.*held\.sh/s)
  await untilMail(/git has lapsed/)
  await (job.node === one.name ? one : two).die()
  t.match((await untilMail(/was lost/)).text, 'held.sh')
  t.strictSame(await leaksOf(cluster, [SMTP_PASSWORD]), [])
})
