// Follows the manual's recipe for Entra ID, with users whose names differ from their addresses.
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parse } from 'smol-toml'
import t from 'tap'
import type { MailJson } from '../../../src/api/mail/mail.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { clientSecretFile } from '../../fixtures/identity/identity-provider.ts'
import { JobScripts, submit } from '../../fixtures/jobs/jobs.ts'
import { startSmtp } from '../../fixtures/network/smtp-server.ts'
import { doctor } from '../../monitoring/doctor/doctor.ts'
import { blocksOf } from '../credentials/manual-blocks.ts'
import { startEntra } from './entra.ts'

const step = blocksOf('administrators/identity-providers.md', {
  '/etc/atelier/openid-client-secret': await clientSecretFile(t),
})
const { auth } = parse(step('login.microsoftonline.com')) as { auth: { openid_issuer: string } }
const manifest = JSON.parse(step('optionalClaims')) as {
  optionalClaims: { idToken: readonly { name: string }[] }
}
const optionalClaims = manifest.optionalClaims.idToken.map(({ name }) => name)

const { name } = await makeAccount(t)
const ada = { principalName: `${name}@example.com`, mail: 'a.king@example.com', ownsDomain: true }
const entra = await startEntra(t, auth.openid_issuer)
const smtp = await startSmtp(t)
const { domain: _, ...mail } = smtp.table
const cluster = await startTestCluster(t, {
  nodes: 1,
  program: entra.program,
  settings: { auth, mail },
})
const [node] = cluster.nodes as [TestNode]
const configFile = join(node.directory, 'atelier.toml')

const addressOf = async (user: ApiUser) =>
  (await user.request<MailJson>('GET', '/api/v1/mail')).body.address
const check = async () =>
  (await doctor(['--only', 'mail-addresses', '--config', configFile])).of('mail-addresses')

await t.test('without the optional claims, the doctor names them', async (t) => {
  t.equal(await addressOf(await entra.signIn(node.address, ada, [])), null)
  t.match(await check(), new RegExp(`^warning: .*${name}, so they get no mail.*xms_edov`))
})

await t.test("with the recipe, mail goes to the user's mailbox", async (t) => {
  const user = await entra.signIn(node.address, ada, optionalClaims)
  const script = await (await JobScripts.in(await dataDirectory(t))).write('night.sh', '')
  await submit(user, { script, notify: { mail: true } })
  t.equal((await smtp.untilMail(/night/)).recipients, ada.mail)
  t.match(await check(), /^ok: /)
})

await t.test('an address of another domain counts only if the administrator says so', async (t) => {
  const outside = { ...ada, mail: 'ada@example.net', ownsDomain: false }
  t.equal(await addressOf(await entra.signIn(node.address, outside, optionalClaims)), null)
  const text = await readFile(configFile, 'utf8')
  await writeFile(configFile, text.replace('[auth]', '[auth]\nopenid_mail_claim = "email"'))
  await node.stop()
  await node.start()
  t.equal(await addressOf(await entra.signIn(node.address, outside, [])), outside.mail)
})
