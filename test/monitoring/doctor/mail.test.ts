import type { SMTPServerOptions } from 'smtp-server'
import t, { type Test } from 'tap'
import { configSchema } from '../../../src/config/schema.ts'
import { judgeAddresses } from '../../../src/monitoring/doctor/users/mail-addresses.ts'
import { startSmtp } from '../../fixtures/network/smtp-server.ts'
import { examined } from './doctor.ts'

const refusal = (responseCode: number, text: string) =>
  Object.assign(new Error(text), { responseCode })

async function check(t: Test, options: SMTPServerOptions) {
  const { table, mails } = await startSmtp(t, options)
  const keys = Object.fromEntries(
    Object.entries(table).map(([key, value]) => [`mail.${key}`, value]),
  )
  const found = await examined(['mail'], { ...keys, 'routing.public_url': 'https://example.com' })
  t.strictSame(mails, [])
  return found.of('mail')
}

t.test('the check signs in and tries each domain, without a mail', async (t) => {
  t.match(await check(t, {}), /^ok: /)
  const unknown = refusal(550, '5.1.1 User unknown')
  t.match(await check(t, { onRcptTo: (_to, _session, done) => done(unknown) }), /^ok: /)
  const noRelay = refusal(554, '5.7.1 Relay access denied')
  t.match(
    await check(t, {
      onRcptTo: ({ address }, _session, done) => done(address.endsWith('.org') ? noRelay : null),
    }),
    /^failed: .*Relay access denied.* to postmaster@example.org/,
  )
})

t.test('if Microsoft 365 refuses passwords, the message names the relay', async (t) => {
  const signIn = (status: number, text: string) =>
    check(t, { onAuth: (_auth, _session, done) => done(refusal(status, text)) })
  t.match(await signIn(550, '5.7.30 Not supported'), /^failed: .*5.7.30.*Microsoft 365.*relay/)
  t.match(await signIn(535, '5.7.139 Unsuccessful'), /^failed: .*5.7.139.*Microsoft 365.*relay/)
  t.notMatch(await signIn(535, '5.7.8 Wrong password'), 'Microsoft')
})

t.test('users without an address are a warning, and so is mail.domain with Entra ID', async (t) => {
  const judge = (openid_issuer: string, domain?: string) => {
    const { auth, mail } = configSchema.parse({ data: { directory: '/nowhere' }, mail: { domain } })
    return judgeAddresses(['u12'], { auth: { ...auth, method: 'openid', openid_issuer }, mail })
  }
  const entra = 'https://login.microsoftonline.com/00000000-0000-0000-0000-000000000000/v2.0'
  const other = 'https://sso.example.com'
  t.match(judge(other), { result: 'warning', says: /u12, so they get no mail/ })
  t.match(judge(other, 'example.com'), { result: 'ok', says: /u12@example.com/ })
  t.match(judge(entra, 'example.com'), { result: 'warning', mend: /xms_edov/ })
})
