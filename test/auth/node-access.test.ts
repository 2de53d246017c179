import { randomBytes } from 'node:crypto'
import { EventEmitter } from 'node:events'
import t, { type Test } from 'tap'
import { type MemberMeta, SingleMembership } from '../../cluster/index.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { LiveConfig } from '../../src/config/live-config.ts'
import { loadConfig } from '../../src/config/load.ts'
import { buildServices } from '../../src/wiring/build-services.ts'
import type { OpenedNode } from '../../src/wiring/joined-cluster.ts'
import { silent } from '../fixtures/silent-log.ts'
import { useDirectory } from './fixtures/directory.ts'
import { settled } from './fixtures/settled.ts'
import { LOCK, user } from './fixtures/user-rows.ts'

const HOUR = 3_600_000
const SAML = [
  'auth.method=saml',
  'auth.saml_metadata_file=/nowhere',
  'routing.public_url=https://workbench.example.com',
]

/** Returns the services of a node, which has an empty database and no Launcher. Nothing is started. */
function services(t: Test, ...settings: string[]) {
  const dataDirectory = t.testdir()
  const meta: MemberMeta = {
    version: '0',
    sessions: 0,
    load: 0,
    draining: false,
    servesIdeFiles: true,
  }
  const member = { name: 'node-1', bootId: 'boot', startedAt: 0, url: 'http://node-1', meta }
  const built = buildServices({
    live: new LiveConfig(loadConfig({ settings, dataDirectory })),
    files: {},
    log: silent,
    version: '0',
    webDirectory: dataDirectory,
    program: { node: 'node', script: '/nowhere/main.js' },
    node: 'node-1',
    clusterKey: new ClusterKey(randomBytes(32)),
    database: { query: async () => [] },
    hints: new EventEmitter(),
    joined: {
      membership: new SingleMembership(member),
      nodes: new EventEmitter(),
      news: new EventEmitter(),
    },
  } as unknown as OpenedNode)
  t.teardown(() => built.metrics.close())
  return built
}

t.test('a node starts no job for a name whose account has another uid', async (t) => {
  const { signInServices, launcher } = services(t, 'auth.method=pam')
  const directory = { ann: { uid: 1000 } }
  useDirectory(t, directory)
  signInServices.users.apply([user({ uid: 1000 })])
  const program = { exe: '/bin/true', args: [], environment: {}, workingDirectory: '/' }
  const submit = () => launcher.submit({ user: 'ann', name: 'job', tags: [], ...program }, 'key')
  await t.rejects(submit(), { code: 'LAUNCHER_UNAVAILABLE' }, 'the same uid passes')
  directory.ann.uid = 1001
  await t.rejects(submit(), { code: 'ACCOUNT_REFUSED' })
})

t.test('a node opens no file for a name whose account has another uid', async (t) => {
  const { signInServices, launcher, sessionServices } = services(t, 'auth.method=pam')
  useDirectory(t, { ann: { uid: 1001 } })
  signInServices.users.apply([user({ uid: 1000 })])
  // The check before a job is not enough, because the file server may already run.
  launcher.submit = () => Promise.reject(new Error('submitted'))
  const opening = sessionServices.fileServers.open('ann', { operation: 'list', ask: {} })
  await t.rejects(opening, { code: 'ACCOUNT_REFUSED' })
})

t.test('a lock closes the connections of a user, and ends the access', async (t) => {
  const { users, signIns } = services(t, 'auth.method=pam').signInServices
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
  const { users, signIns } = services(t, ...SAML, 'auth.lifetime_seconds=28800').signInServices
  useDirectory(t, { ann: { uid: 1000 }, bob: { uid: 1001 } })
  users.apply([
    user({ confirmedAt: new Date(Date.now() - 7 * HOUR) }),
    user({ name: 'bob', uid: 1001, confirmedAt: new Date(Date.now() - 9 * HOUR) }),
  ])
  t.strictSame([await signIns.roleOf('ann'), await signIns.roleOf('bob')], ['user', undefined])
})
