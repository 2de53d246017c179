import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { MailJson } from '../../../src/api/mail/mail.ts'
import { configSchema } from '../../../src/config/schema.ts'
import { sendMail } from '../../../src/deliveries/mail/smtp.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { JobScripts, submit } from '../../fixtures/jobs/jobs.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { until } from '../../fixtures/until.ts'
import { doctor, examined } from '../../monitoring/doctor/doctor.ts'
import { preparePostfix } from './postfix.ts'

const ada = await makeAccount(t)
const postfix = await preparePostfix(t, [ada.name])
const mail = {
  host: '127.0.0.1',
  port: 25,
  tls: 'off',
  from: 'workbench@example.com',
  domain: 'example.com',
  reader_domains: ['example.org'],
}
const keys = {
  ...Object.fromEntries(Object.entries(mail).map(([key, value]) => [`mail.${key}`, value])),
  'routing.public_url': 'https://workbench.example.com',
}
const send = (to: string, text = 'Text') =>
  sendMail(configSchema.parse({ data: { directory: '/nowhere' }, mail }), {
    id: 'a',
    to,
    date: new Date(),
    subject: 'Hello',
    text,
  })
const check = async () => (await examined(['mail'], keys)).of('mail')

const NO_CLIENT = { smtpd_client_restrictions: 'reject' }
const NOT_OURS = { mynetworks: '127.0.0.2' }

for (const [response, settings] of [
  [/554 5.7.1 .*Client host rejected/, NO_CLIENT],
  [/554 5.7.1 .*Client host rejected/, { ...NO_CLIENT, smtpd_delay_reject: 'no' }],
  [/554 5.7.1 .*Helo command rejected/, { smtpd_helo_restrictions: 'reject' }],
  [/554 5.7.1 .*Sender address rejected/, { smtpd_sender_restrictions: 'reject' }],
  [/550 5.1.0 .*Sender address rejected: User unknown/, { smtpd_reject_unlisted_sender: 'yes' }],
  [/554 5.7.1 .*Recipient address rejected: Access denied/, { smtpd_relay_restrictions: 'reject' }],
  [/454 4.7.1 .*Relay access denied/, NOT_OURS],
  [
    /554 5.7.1 .*Relay access denied/,
    { ...NOT_OURS, smtpd_relay_restrictions: 'reject_unauth_destination' },
  ],
  [/554 5.7.1 .*Data command rejected/, { smtpd_data_restrictions: 'reject' }],
] as const) {
  await t.test(`with ${JSON.stringify(settings)}, mail waits and the doctor fails`, async (t) => {
    await postfix.start(settings)
    t.match(await send('bob@example.org'), { problem: response, isFinal: false })
    t.match(await check(), new RegExp(`^failed: .*${response.source}`))
  })
}

await t.test('the doctor sends no mail, and so misses a refusal after the content', async (t) => {
  await postfix.start()
  t.match(await check(), /^ok: .*only after the content/)
  await postfix.start({ smtpd_end_of_data_restrictions: 'reject' })
  t.match(await check(), /^ok: /)
  t.match(await send('bob@example.org'), { problem: /End-of-data rejected/, isFinal: false })
  t.strictSame(await postfix.accepted(), [])
})

await t.test('an unknown recipient and the size are final', async (t) => {
  await postfix.start({ message_size_limit: '10000' })
  t.match(await send('gone@example.com'), { status: 550, isFinal: true, isTooLarge: false })
  t.match(await send('bob@example.org', 'Text\n'.repeat(4000)), { isFinal: true, isTooLarge: true })
})

await t.test('a host without a domain greets with that of the sender', async (t) => {
  await postfix.start()
  const onHost = ['unshare', '--uts', 'sh', '-ec', 'hostname node1; exec "$@"', 'sh']
  await testMail(onHost)
  t.match((await postfix.accepted()).join(), 'Received: from example.com ')
  await testMail(onHost, { 'mail.helo_name': 'workbench.example.com' })
  t.match((await postfix.accepted()).join(), 'Received: from workbench.example.com ')
})

await t.test("the system's authorities count, unless mail.ca_file names others", async (t) => {
  const signer = authority(t)
  const { certificate_file, key_file } = signer.sign('smtp', 'IP:127.0.0.1')
  await postfix.start({
    smtpd_tls_security_level: 'encrypt',
    smtpd_tls_cert_file: certificate_file,
    smtpd_tls_key_file: key_file,
  })
  const mount = 'mount --bind "$0" /etc/ssl/certs/ca-certificates.crt; exec "$@"'
  const trusting = ['unshare', '--mount', 'sh', '-ec', mount, signer.file]
  const tls = { 'mail.tls': 'starttls' }
  await t.rejects(testMail([], tls), /unable to verify/)
  await t.resolves(testMail(trusting, tls))
  t.match((await doctor(['--only', 'mail'], { ...keys, ...tls }, trusting)).of('mail'), /^ok: /)
  const other = { ...tls, 'mail.ca_file': authority(t).file }
  await t.rejects(testMail(trusting, other), /unable to verify/)
})

await t.test("a job's mail waits visibly, and arrives once the site is corrected", async (t) => {
  await postfix.start(NO_CLIENT)
  const token = 'a-made-up-token-for-the-metrics-4711'
  const cluster = await startTestCluster(t, {
    nodes: 1,
    account: ada.name,
    settings: { mail, metrics: { token } },
  })
  const [node] = cluster.nodes as [TestNode]
  const user = await cluster.signIn(node)
  const script = await (await JobScripts.in(await dataDirectory(t))).write('night.sh', '')
  await submit(user, { script, notify: { mail: true } })
  const delay = async () => {
    const headers = { authorization: `Bearer ${token}` }
    const text = await (await fetch(`${node.address}/metrics`, { headers })).text()
    return Number(/^atelier_mail_delay_seconds\S* (.*)$/m.exec(text)?.[1])
  }
  const config = ['--config', join(node.directory, 'atelier.toml')]
  const queue = async () => (await doctor(['--only', 'mail-queue', ...config])).of('mail-queue')
  await until(async () => (await delay()) > 0)
  t.match(await queue(), /^warning: Atelier has 1 mail to retry.*Client host rejected/)
  const { items } = (await user.request<MailJson>('GET', '/api/v1/mail')).body
  t.match(items[0], { state: 'waiting', problem: /Client host rejected/ })

  await postfix.start()
  // Instead of waiting for the next attempt.
  await cluster.db.query('update atelier.mail_deliveries set next_at = now()')
  await until(async () => (await postfix.accepted()).join().includes('night'))
  await until(async () => (await delay()) === 0)
  t.match(await queue(), /^ok: /)
})

/** Runs `atelier mail test` behind a command prefix. */
function testMail(prefix: readonly string[], more: object = {}) {
  const settings = Object.entries({ ...keys, ...more }).map(
    ([key, value]) => `--set=${key}=${JSON.stringify(value)}`,
  )
  const command = [process.execPath, BUILT_PROGRAM, 'mail', 'test', 'bob@example.org']
  return execa('env', [...prefix, ...command, ...settings])
}
