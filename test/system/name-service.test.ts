import { linkSync, writeFileSync } from 'node:fs'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import {
  canonicalName,
  configuredGroups,
  nameService,
  setAccountSources,
} from '../../src/system/accounts/accounts.ts'
import { NameService } from '../../src/system/accounts/name-service.ts'
import { sssdOutage } from '../../src/system/accounts/sssd.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { makeAccount } from '../fixtures/identity/accounts.ts'
import { needs } from '../fixtures/needs.ts'

const UNAVAILABLE = { code: 'NAME_SERVICE_UNAVAILABLE' }

t.test('sssd is out if the name service uses it and its socket refuses connections', async (t) => {
  const folder = await dataDirectory(t)
  const files = { nsswitch: join(folder, 'nsswitch.conf'), socket: join(folder, 'nss') }
  writeFileSync(files.nsswitch, 'passwd: files sss\n')
  t.equal(await sssdOutage(files), undefined, 'sssd has never run')
  const server = createServer().listen(join(folder, 'bound'))
  await once(server, 'listening')
  // Node removes the socket when the server closes, and sssd does not.
  linkSync(join(folder, 'bound'), files.socket)
  t.equal(await sssdOutage(files), undefined, 'sssd runs')
  await once(server.close(), 'close')
  t.match(await sssdOutage(files), /sssd does not answer .*ECONNREFUSED/)
  writeFileSync(files.nsswitch, 'passwd: files # sss\nnetgroup: sss\n')
  t.equal(await sssdOutage(files), undefined, 'accounts do not come from sssd')
})

t.test(
  'an account is missing only if the directory answered during the whole lookup',
  async (t) => {
    const during = (...states: (string | undefined)[]) =>
      new NameService({ outage: async () => states.shift() })
    t.equal(await during().find('no-such-account'), undefined)
    await t.rejects(during('out').find('no-such-account'), UNAVAILABLE)
    await t.rejects(during(undefined, 'out').find('no-such-account'), UNAVAILABLE)
    t.equal((await during('out', 'out').find('daemon'))?.uid, 1)
    t.equal(await during().resolve('1'), undefined, 'a user id is not a name')
  },
)

t.test(
  'during an outage, only changes of local accounts and groups count',
  needs('accounts'),
  async (t) => {
    const [local, remote] = [`t-local-${process.pid}`, `t-remote-${process.pid}`]
    const { name } = await makeAccount(t, { groups: [local, remote] })
    const outage = async () => 'out'
    await t.rejects(
      new NameService({ outage, isLocal: async () => false }).groupsOf(name),
      UNAVAILABLE,
    )
    const service = new NameService({ outage, isLocal: async (_, each) => each !== remote })
    t.strictSame(await service.groupsOf(name), [name, local, remote])
    await execa('gpasswd', ['--delete', name, local])
    t.strictSame(await service.groupsOf(name), [name, remote])
    await execa('gpasswd', ['--delete', name, remote])
    await t.rejects(service.groupsOf(name), UNAVAILABLE, 'a group of the directory is missing')
    await execa('userdel', ['--remove', name])
    t.equal(await service.find(name), undefined)
  },
)

t.test(
  'a configured group in another letter case counts if the name service resolves it',
  async (t) => {
    const entries: Readonly<Record<string, string>> = { lab: 'Lab', wheel: 'wheel' }
    const service = { groupName: async (name: string) => entries[name] }
    const configured = ['lab', 'wheel', 'staff', 'hpc', 'other']
    t.strictSame(await configuredGroups(['Lab', 'Wheel', 'staff', 'HPC'], configured, service), [
      'lab',
      'staff',
    ])
  },
)

t.test('a name is spelled as the first source that knows it spells it', async (t) => {
  t.teardown(() => setAccountSources(() => [nameService]))
  const alice = { name: 'Alice', uid: 5001, gid: 5000, home: '/', shell: '/bin/sh' }
  const directory = {
    find: async () => undefined,
    resolve: async (name: string) => (name.toLowerCase() === 'alice' ? alice : undefined),
    groupsOf: async () => undefined,
  }
  setAccountSources(() => [nameService, directory])
  const names = await Promise.all(['ALICE', 'daemon', 'DAEMON'].map(canonicalName))
  t.strictSame(names, ['Alice', 'daemon', 'DAEMON'])
})
