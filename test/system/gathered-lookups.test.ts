import { execFileSync } from 'node:child_process'
import t from 'tap'
import {
  membershipTest,
  nameService,
  setAccountSources,
} from '../../src/system/accounts/accounts.ts'
import { GatheredLookups } from '../../src/system/accounts/gathered-lookups.ts'
import { runDirectly } from '../../src/system/accounts/lookup-shells.ts'
import { NameService } from '../../src/system/accounts/name-service.ts'

t.test('simultaneous lookups share one call, and what it misses is looked up alone', async (t) => {
  const calls: string[] = []
  const lookups = new GatheredLookups(async (keys) => {
    calls.push(keys.join('+'))
    return new Map(keys.filter((key) => key !== 'x').map((key) => [key, `shared ${key}`]))
  })
  const get = (key: string) => lookups.get(key, async () => (calls.push(key), `alone ${key}`))
  const answers = await Promise.all(['a', 'b', 'x', 'c', 'b'].map(get))
  t.strictSame(answers, ['alone a', 'shared b', 'alone x', 'shared c', 'shared b'])
  t.equal(await get('d'), 'alone d')
  t.strictSame(calls, ['a', 'b+x+c', 'x', 'd'])
})

t.test('the name service gives simultaneous callers the same answers as single ones', async (t) => {
  const service = new NameService({ outage: async () => undefined, isLocal: async () => true })
  const entries = execFileSync('getent', ['passwd', '0', '1', '2'], { encoding: 'utf8' })
  const known = entries.match(/^[^:\n]+/gm) ?? []
  for (const names of [known, [...known, 'no-such-account', '0', ...known]]) {
    for (const method of ['find', 'groupsOf'] as const) {
      const single: unknown[] = []
      for (const name of names) single.push(await service[method](name))
      t.ok(single[2])
      t.strictSame(await Promise.all(names.map(async (name) => service[method](name))), single)
    }
  }
})

t.test('many missing accounts share their programs and their checks for an outage', async (t) => {
  const calls = { programs: 0, outages: 0 }
  const service = new NameService({ outage: async () => void calls.outages++ })
  service.run = (...args) => (calls.programs++, runDirectly(...args))
  const names = ['root', ...Array.from({ length: 100 }, (_, index) => `no-such-account-${index}`)]
  const accounts = await Promise.all(names.map(async (name) => service.find(name)))
  t.strictSame(
    accounts.flatMap((account) => account?.name ?? []),
    ['root'],
  )
  t.strictSame(calls, { programs: 2, outages: 2 })
})

t.test(
  'a shared lookup calls no account missing during an outage, or in another spelling',
  async (t) => {
    let outage: string | undefined
    const service = new NameService({ outage: async () => outage, isLocal: async () => false })
    service.run = async (words) => {
      const keys = words.slice(3)
      const stdout = keys.includes('Ada') ? 'ada:x:5000:5000::/home/ada:/bin/sh' : ''
      return { stdout, exitCode: stdout !== '' && keys.length === 1 ? 0 : 2 }
    }
    const accounts = await Promise.all(['a', 'Ada', 'b'].map(async (name) => service.resolve(name)))
    t.strictSame(
      accounts.map((account) => account?.name),
      [undefined, 'ada', undefined],
    )
    outage = 'sssd does not answer.'
    const results = await Promise.allSettled(
      ['a', 'b', 'c'].map(async (name) => service.find(name)),
    )
    t.strictSame(
      results.map(({ status }) => status),
      ['rejected', 'rejected', 'rejected'],
    )
  },
)

t.test('a test of membership starts no program for local accounts outside the group', async (t) => {
  const programs: string[] = []
  nameService.run = (words, timeout) => (
    programs.push(words.join(' ')),
    runDirectly(words, timeout)
  )
  const isMember = await membershipTest('root')
  t.strictSame(await Promise.all(['daemon', 'bin', 'nobody'].map(isMember)), [false, false, false])
  t.strictSame(programs, ['getent group -- root'])
  t.equal(await isMember('root'), true, 'the primary group counts')
  t.equal(await (await membershipTest('a\0b'))('root'), false, 'no group has this name')
  const provider = { find: async () => undefined, groupsOf: async () => ['root'] }
  setAccountSources(() => [nameService, provider])
  t.equal(await (await membershipTest('root'))('daemon'), true, 'another source counts')
})

t.test("a directory's group rules no account out, because it may hide its members", async (t) => {
  const service = new NameService({ outage: async () => undefined, isLocal: async () => false })
  t.equal((await service.nonMembers('root')).size, 0)
})
