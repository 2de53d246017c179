import { execFileSync } from 'node:child_process'
import t from 'tap'
import { GatheredLookups } from '../../src/system/accounts/gathered-lookups.ts'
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
