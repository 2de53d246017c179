import t from 'tap'
import { unstartedNode } from '../fixtures/unstarted-node.ts'
import { useDirectory } from './fixtures/directory.ts'
import { settled } from './fixtures/settled.ts'
import { LOCK, user } from './fixtures/user-rows.ts'

const HOUR = 3_600_000
const SAML = [
  'auth.method=saml',
  'auth.saml_metadata_file=/nowhere',
  'routing.public_url=https://workbench.example.com',
]

const services = (...settings: string[]) => unstartedNode(...settings).subjects

t.test('a node starts no job for a name whose account has another uid', async (t) => {
  const { signIn, launcher } = services('auth.method=pam')
  const directory = { ann: { uid: 1000 } }
  useDirectory(t, directory)
  signIn.users.apply([user({ uid: 1000 })])
  const program = { exe: '/bin/true', args: [], environment: {}, workingDirectory: '/' }
  const submit = () => launcher.submit({ user: 'ann', name: 'job', tags: [], ...program }, 'key')
  await t.rejects(submit(), { code: 'LAUNCHER_UNAVAILABLE' }, 'the same uid passes')
  directory.ann.uid = 1001
  await t.rejects(submit(), { code: 'ACCOUNT_REFUSED' })
})

t.test('a node opens no file for a name whose account has another uid', async (t) => {
  const { signIn, launcher, homes } = services('auth.method=pam')
  useDirectory(t, { ann: { uid: 1001 } })
  signIn.users.apply([user({ uid: 1000 })])
  // The check before a job is not enough, because the file server may already run.
  launcher.submit = () => Promise.reject(new Error('submitted'))
  const opening = homes.fileServers.open('ann', { operation: 'list', ask: {} })
  await t.rejects(opening, { code: 'ACCOUNT_REFUSED' })
})

t.test('a lock closes the connections of a user, and ends the access', async (t) => {
  const { users, signIns } = services('auth.method=pam').signIn
  useDirectory(t, { ann: { uid: 1000 } })
  users.apply([user()])
  t.equal(await signIns.roleOf('ann'), 'user')
  let isOpen = true
  signIns.follow({ user: 'ann', role: 'user', signIn: undefined }, () => (isOpen = false))
  users.apply([user({ lock: LOCK, version: 2 })])
  await settled()
  t.notOk(isOpen)
  t.equal(await signIns.roleOf('ann'), undefined)
  await t.rejects(signIns.begin('ann', false), { code: 'ACCOUNT_REFUSED', message: /locked/ })
})

t.test('the claims of an identity provider last for auth.lifetime_seconds', async (t) => {
  const { users, signIns } = services(...SAML, 'auth.lifetime_seconds=28800').signIn
  useDirectory(t, { ann: { uid: 1000 }, bob: { uid: 1001 } })
  users.apply([
    user({ confirmedAt: new Date(Date.now() - 7 * HOUR) }),
    user({ name: 'bob', uid: 1001, confirmedAt: new Date(Date.now() - 9 * HOUR) }),
  ])
  t.strictSame([await signIns.roleOf('ann'), await signIns.roleOf('bob')], ['user', undefined])
})
