import { fc } from '../fixtures/properties.ts'
import { strictly } from '../fixtures/strictly.ts'
import t from 'tap'
import { loadConfig } from '../../src/config/load.ts'
import { limitSentence } from '../../src/placement/limit-sentence.ts'
import { Limits, nameGroups, stopTimes, userLimits } from '../../src/placement/limits.ts'

const config = (...settings: string[]) => loadConfig({ settings, dataDirectory: '/d' })
const configured = (...settings: string[]) => config(...settings).limits

t.test('each limit comes from the most specific table for the user', async (t) => {
  const limits = configured(
    'limits."@staff"={ sessions = 4, cpus = 4 }',
    'limits."*"={ sessions = 2, cpus = 1, memory_mib = 64, ides = ["vscode"] }',
    'limits."@lab team"={ sessions = 8, stop_idle_after_seconds = 0 }',
    'limits.ada={ sessions = 9 }',
    'limits."@ada"={ nice = 3 }',
  )
  const cases: [string, string, string[], object][] = [
    [
      'the table for all users',
      'eve',
      [],
      { sessions: 2, cpus: 1, memoryBytes: 2 ** 26, ides: ['vscode'] },
    ],
    ['a group', 'bob', ['staff'], { sessions: 4, cpus: 4, memoryBytes: 2 ** 26 }],
    ['the last of two groups in the file', 'bob', ['lab team', 'staff'], { sessions: 8, cpus: 4 }],
    [
      'the order of the groups of the user does not matter',
      'bob',
      ['staff', 'lab team'],
      { sessions: 8, cpus: 4 },
    ],
    ['the user', 'ada', ['lab team'], { sessions: 9, stopIdleAfter: 0, nice: null }],
    [
      'users and groups with the same name are separate',
      '@staff',
      ['ada'],
      { sessions: 4, nice: 3 },
    ],
    ['a group named "*"', 'eve', ['*'], { sessions: 2, maximumAge: null }],
  ]
  for (const [what, user, groups, expected] of cases) {
    t.match(userLimits(limits, user, groups), strictly(expected), what)
  }
})

t.test('a user named like a built-in object property gets the default limits', async (t) => {
  const limits = configured('limits."*".sessions=2')
  for (const user of ['constructor', '__proto__', 'toString']) {
    t.equal(userLimits(limits, user, [user]).sessions, 2)
  }
})

t.test("an identity provider's groups with colons and slashes have limits", async (t) => {
  const limits = configured('limits."@urn:mace:example.com:lab/a".sessions=3')
  t.equal(userLimits(limits, 'ada', ['urn:mace:example.com:lab/a']).sessions, 3)
})

t.test('without limit tables there are no limits', async (t) => {
  for (const value of Object.values(userLimits({}, 'ada', ['a']))) t.equal(value, null)
  t.equal(nameGroups(configured('limits."*".nice=1', 'limits.ada.nice=1')), false)
  t.equal(nameGroups(configured('limits."@ada".nice=1')), true)
})

t.test('collects every configured time that stops a session', async (t) => {
  const limits = configured(
    'limits."*".stop_idle_after_seconds=0',
    'limits.ada={ stop_idle_after_seconds = 5, maximum_age_seconds = 7 }',
  )
  t.same(stopTimes(limits), [5000, 7000])
})

t.test('reports invalid names and limits', async (t) => {
  const wrong: [string, RegExp][] = [
    ['limits."a:b".sessions=1', /a:b: is not a valid name; it must be "\*", "@"/],
    ['limits."@".sessions=1', /is not a valid name/],
    ['limits."-x".sessions=1', /is not a valid name/],
    ['limits."*".sessions=-1', /limits\.\*\.sessions: is -1; it must be a whole number from 0/],
    ['limits."*".ides=["VS Code"]', /must be a list of names of IDEs and apps/],
    ['limits."*".memory=1', /did you mean limits\.\*\.memory_mib/],
  ]
  for (const [setting, says] of wrong) t.throws(() => config(setting), { message: says }, setting)
})

/** Creates limits for the group `staff`, with a fake name service that the test controls. */
function byGroup(...settings: string[]) {
  const clock = { now: 1_000_000, elapsed: 0 }
  const asked: string[] = []
  const service = { groups: async (): Promise<readonly string[]> => ['staff'] }
  const limits = new Limits({
    configured: () =>
      config('limits."@staff"={ sessions = 1, stop_idle_after_seconds = 60 }', ...settings),
    groupsOf: (user) => {
      asked.push(user)
      return service.groups()
    },
    now: () => clock.now,
    elapsed: () => clock.elapsed,
  })
  return { limits, clock, asked, service }
}
const fail = () => Promise.reject(new Error('away'))

t.test(
  'looks up the groups of a user at most once a minute, and once for concurrent calls',
  async (t) => {
    const { limits, clock, asked } = byGroup()
    const all = await Promise.all([1, 2, 3].map(() => limits.of('ada')))
    t.same(
      all.map(({ sessions }) => sessions),
      [1, 1, 1],
    )
    clock.elapsed = 59_000
    await limits.of('ada')
    t.same(asked, ['ada'])
    clock.elapsed = 61_000
    await limits.of('ada')
    t.same(asked, ['ada', 'ada'])
  },
)

t.test('uses the last known groups while the name service is unavailable', async (t) => {
  const { limits, clock, service } = byGroup()
  const answer = service.groups
  service.groups = fail
  await t.rejects(limits.of('ada'), { message: 'away' })
  service.groups = answer
  await limits.of('ada')
  service.groups = fail
  clock.elapsed = 1_000_000
  t.match(await limits.of('ada'), { sessions: 1 })
})

t.test('does not look up groups if no limit table names a group', async (t) => {
  const asked: string[] = []
  const limits = new Limits({
    configured: () => config('limits.ada.sessions=3'),
    groupsOf: async (user) => (asked.push(user), []),
  })
  t.match(await limits.of('ada'), { sessions: 3 })
  t.match(limits.idleLimitsOf('ada'), { stopIdleAfter: 345_600_000, maximumAge: 0 })
  t.same(asked, [])
})

t.test('by default only a session that holds something scarce is stopped overnight', async (t) => {
  const plain = { location: { kind: 'socket', path: '/s' }, options: null } as const
  const sessions = [
    plain,
    { ...plain, options: { gpus: 1 } },
    { ...plain, location: { kind: 'address', host: 'c1', port: 1 } },
  ] as const
  const hours = (...settings: string[]) => {
    const limits = new Limits({ configured: () => config(...settings), groupsOf: async () => [] })
    return sessions.map((session) => limits.idleLimitsOf('ada', session).stopIdleAfter / 3_600_000)
  }
  t.strictSame(hours(), [96, 8, 8])
  t.strictSame(hours('sessions.stop_idle_after_seconds=28800'), [8, 8, 8], 'a site’s value stays')
  t.strictSame(hours('limits.ada.stop_idle_after_seconds=86400'), [24, 24, 24])
})

t.test('no session is stopped before the groups of its user are known', async (t) => {
  const { limits } = byGroup()
  t.match(limits.idleLimitsOf('ada'), { stopIdleAfter: 0, maximumAge: 0 })
  await limits.of('ada')
  t.match(limits.idleLimitsOf('ada'), { stopIdleAfter: 60_000, maximumAge: 0, since: 1_000_000 })
})

t.test('changed groups change the limits from the moment they are known', async (t) => {
  const { limits, clock, service } = byGroup()
  await limits.of('ada')
  clock.now += 100_000
  clock.elapsed += 100_000
  await limits.of('ada')
  t.equal(limits.idleLimitsOf('ada').since, 1_000_000, 'unchanged groups keep the time')
  service.groups = async () => []
  clock.now += 100_000
  clock.elapsed += 100_000
  await limits.of('ada')
  t.match(limits.idleLimitsOf('ada'), { stopIdleAfter: 345_600_000, since: 1_200_000 })
})

t.test('the limit message says how many sessions the user has and what to do', async (t) => {
  t.equal(limitSentence(3, 3), 'You have 3 of 3 sessions; stop one first.')
  t.equal(limitSentence(1, 1), 'You have 1 of 1 session; stop one first.')
  t.equal(limitSentence(3, 3, 1), 'You have 3 of 3 sessions; wait until one has stopped.')
  t.equal(limitSentence(5, 3, 1), 'You have 5 of 3 sessions; stop one first.')
  t.equal(limitSentence(0, 0), 'Your administrator does not allow you any sessions.')
})

t.test('the limit of a user always comes from a table that applies to the user', async () => {
  const table = fc.record({ sessions: fc.nat(), nice: fc.nat(19) }, { requiredKeys: [] })
  const names = fc.constantFrom<string[]>('*', '@a', '@b', 'ada', 'bob')
  await fc.assert(
    fc.property(fc.dictionary(names, table), fc.subarray(['a', 'b']), (tables, groups) => {
      const { sessions } = userLimits(tables, 'ada', groups)
      const own = ['*', ...groups.map((group) => `@${group}`), 'ada']
      const said = own.flatMap((name) => tables[name]?.sessions ?? [])
      return sessions === null ? said.length === 0 : said.includes(sessions)
    }),
  )
})
