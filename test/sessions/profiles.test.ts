import t from 'tap'
import { loadConfig } from '../../src/config/load.ts'
import { Profiles } from '../../src/placement/grants.ts'
import { userLimits } from '../../src/placement/limits.ts'

const profiles = (...settings: string[]) => {
  const config = loadConfig({ settings, dataDirectory: '/d' })
  const limits = { of: async (user: string) => userLimits(config.limits, user, []) }
  return new Profiles({ configured: () => config.profiles, limits })
}
const ANYWHERE = { cluster: null, options: null }
const BOTH = [
  'profiles.small.cpus=0.5',
  'profiles.large={ title = "Large", cpus = 4, memory_mib = 8192 }',
]

t.test('lists the configured profiles in the order of the file', async (t) => {
  t.same(await profiles(...BOTH).list('ada'), [
    { name: 'small', title: 'small', cpus: 0.5, memoryBytes: null, ...ANYWHERE },
    { name: 'large', title: 'Large', cpus: 4, memoryBytes: 8192 * 2 ** 20, ...ANYWHERE },
  ])
})

t.test(
  'the first profile is the default, and an unknown profile is rejected with the available ones',
  async (t) => {
    const both = profiles(...BOTH)
    t.equal((await both.choose('ada', null))?.name, 'small')
    t.equal((await both.choose('ada', 'large'))?.name, 'large')
    const unknown = {
      code: 'PROFILE_UNKNOWN',
      message: /resource profile .*Available: small, large/,
    }
    await t.rejects(both.choose('ada', 'huge'), unknown)
    t.equal(await profiles().choose('ada', null), null)
    await t.rejects(profiles().choose('ada', 'small'), { message: /None is available/ })
  },
)

t.test('users see only the profiles that their limits allow, capped to those limits', async (t) => {
  const some = profiles(
    ...BOTH,
    'limits.ada={ profiles = ["large", "gone", "large", "small"], cpus = 2, memory_mib = 512 }',
    'limits.bob={ profiles = ["small"] }',
    'limits.eve={ profiles = [] }',
  )
  t.same(await some.list('ada'), [
    { name: 'large', title: 'Large', cpus: 2, memoryBytes: 512 * 2 ** 20, ...ANYWHERE },
    { name: 'small', title: 'small', cpus: 0.5, memoryBytes: 512 * 2 ** 20, ...ANYWHERE },
  ])
  t.equal((await some.choose('ada', null))?.name, 'large')
  const notForBob = { code: 'PROFILE_UNKNOWN', message: /not allowed to use .*Available: small\./ }
  await t.rejects(some.choose('bob', 'large'), notForBob)
  t.equal(await some.choose('eve', null), null)
})
