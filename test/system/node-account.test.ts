import t from 'tap'
import { loadConfig } from '../../src/config/load.ts'
import { nodeAccount } from '../../src/system/accounts/node-account.ts'
import { isMultiUser, jobUser, singleUser } from '../../src/config/session-users.ts'

const configOf = (...settings: string[]) => loadConfig({ settings, dataDirectory: '/nowhere' })
const of = (...settings: string[]) => nodeAccount(configOf(...settings))

t.test('node.user must exist, must not be root and must not run sessions', async (t) => {
  t.match(await of('node.user=nobody'), { name: 'nobody', uid: 65_534 })
  await t.rejects(
    of('node.user=no-such'),
    /account no-such .* does not exist.* useradd --system .* no-such$/,
  )
  await t.rejects(of('node.user=root'), /node\.user is root/)
  await t.rejects(of('node.user=nobody', 'launcher.user=nobody'), /Sessions cannot run as nobody/)
})

t.test('sessions share one account unless users sign in with their own accounts', async (t) => {
  const root = { name: 'root', root: true }
  const alice = { name: 'alice', root: false }
  const pam = { launcher: {}, auth: { method: 'pam' } } as const
  t.notOk(isMultiUser({ launcher: {} }))
  t.notOk(isMultiUser({ launcher: {}, auth: { method: 'link' } }))
  t.notOk(isMultiUser({ launcher: { user: 'bob' }, auth: { method: 'pam' } }))
  t.ok(isMultiUser(pam))
  t.ok(isMultiUser({ launcher: {}, auth: { method: 'proxied' } }))

  t.equal(singleUser({ launcher: { user: 'bob' } }), 'bob')
  t.equal(singleUser(pam), undefined)
  t.throws(() => singleUser({ launcher: {} }), /launcher\.user is not set/)

  t.equal(jobUser({ launcher: { user: 'bob' } }, root), 'bob')
  t.equal(jobUser(pam, root), undefined)
  t.throws(() => jobUser({ launcher: {} }, root), /launcher\.user is not set/)
  t.equal(jobUser(pam, alice), 'alice', 'a process that is not root can run only its own jobs')
  t.equal(jobUser({ launcher: {} }, alice), 'alice')
})
