import { fc } from '../fixtures/properties.ts'
import t from 'tap'
import type { Member, MemberMeta } from '../../cluster/index.ts'
import { AtelierError } from '../../src/errors.ts'
import { type PlacementStrategy } from '../../src/placement/placement-strategies.ts'
import { LOAD_OF_START, Placement, withFresherFigures } from '../../src/placement/placement.ts'
import type { Session } from '../../src/sessions/session.ts'
import type { SessionState } from '../../src/placement/session-state.ts'
import { memberOf, META } from '../cluster/cluster-of.ts'
import { session } from '../fixtures/sessions/session.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'

const member = (name: string, meta: Partial<MemberMeta> = {}, changed: Partial<Member> = {}) =>
  memberOf(name, { meta: { ...META, ...meta }, ...changed })

let ids = 0
/** A session on `node` that has been in this state for `age` ms. */
const held = (node: string, state: SessionState = 'Active', age = 3_600_000): Session =>
  session({ id: `s${ids++}`, node, state, stateAt: new Date(Date.now() - age) })

/** Placement over these members and sessions. Each placed session is added as Starting. */
function placing(
  strategy: PlacementStrategy,
  members: readonly Member[],
  sessions: Session[] = [],
  program?: { choose: (user: string, candidates: readonly Member[]) => Promise<string> },
) {
  const warned: unknown[] = []
  const placement = new Placement({
    members: () => members,
    sessions: () => sessions,
    strategy,
    program,
    log: {
      debug: () => undefined,
      info: () => undefined,
      warn: (what: unknown) => void warned.push(what),
      error: () => undefined,
    },
  })
  const start = (seed = `seed-${ids++}`) =>
    placement.place({ user: 'ada', seed }, async (node) => {
      sessions.push(held(node, 'Starting', 0))
      return node
    })
  return { placement, start, warned }
}

const refusing =
  (...drained: readonly string[]) =>
  async (node: string) => {
    if (drained.includes(node)) throw new AtelierError('NO_NODE')
    return node
  }
const request = { user: 'ada', seed: 's' }

t.test('places a session on the least loaded node', async (t) => {
  const cases: [string, PlacementStrategy, Member[], Session[], string][] = [
    [
      'counts the sessions in the cache, not those reported by gossip',
      'sessions',
      [member('a', { sessions: 9 }), member('b')],
      [held('b')],
      'a',
    ],
    [
      'ignores sessions that have ended',
      'sessions',
      [member('a'), member('b')],
      [held('a', 'Stopped'), held('a', 'Failed'), held('b')],
      'a',
    ],
    [
      'only alive members that are not draining',
      'sessions',
      [
        member('a', {}, { state: 'suspect' }),
        member('b', {}, { state: 'leaving' }),
        member('c', {}, { state: 'failed' }),
        member('d', { draining: true }),
        member('e'),
      ],
      [held('e')],
      'e',
    ],
    [
      'the node with the lower system load',
      'system-load',
      [member('a', { load: 0.2 }), member('b', { load: 0.1 })],
      [held('b')],
      'b',
    ],
    [
      'a starting session counts as load',
      'system-load',
      [member('a', { load: 0.2 }), member('b', { load: 0.1 })],
      [held('b', 'Starting')],
      'a',
    ],
    [
      'a session that has just started counts as load',
      'system-load',
      [member('a', { load: 0.2 }), member('b', { load: 0.1 })],
      [held('b', 'Active', 1000)],
      'a',
    ],
    [
      'a session that started minutes ago does not count as load',
      'system-load',
      [member('a', { load: 0.2 }), member('b', { load: 0.1 })],
      [held('b', 'Active', 300_000)],
      'b',
    ],
    [
      'an idle session does not count as load',
      'system-load',
      [member('a', { load: 0.2 }), member('b', { load: 0.1 })],
      [held('b', 'Idle', 1000)],
      'b',
    ],
    [
      'the clock of the node is behind that of the database',
      'system-load',
      [member('a', { load: 0.2 }), member('b', { load: 0.1 })],
      [held('b', 'Active', -60_000)],
      'a',
    ],
  ]
  for (const [what, strategy, members, sessions, expected] of cases) {
    t.equal(await placing(strategy, members, sessions).start(), expected, what)
  }
})

t.test(
  'user-hash places a user always on the same node, random does so for the same seed',
  async (t) => {
    const members = ['a', 'b', 'c', 'd'].map((name) => member(name))
    const byUser = placing('user-hash', members)
    const byChance = placing('random', members)
    const nodes = await Promise.all([1, 2, 3, 4].map(() => byUser.start()))
    t.equal(new Set(nodes).size, 1)
    t.equal(await byChance.start('x'), await byChance.start('x'))
  },
)

t.test('rejects with NO_NODE if no node accepts sessions', async (t) => {
  const drained = member('a', { draining: true })
  await t.rejects(placing('sessions', []).start(), { code: 'NO_NODE' })
  await t.rejects(placing('sessions', [drained]).start(), { code: 'NO_NODE' })
})

t.test('tries the next node if a node refuses the session', async (t) => {
  const { placement } = placing('sessions', [member('a'), member('b'), member('c')])
  t.equal(await placement.place(request, refusing('a')), 'b')
  t.equal(await placement.place(request, refusing('a', 'b')), 'c')
  await t.rejects(placement.place(request, refusing('a', 'b', 'c')), { code: 'NO_NODE' })
  const broken = placement.place(request, () => Promise.reject(new Error('another error')))
  await t.rejects(broken, /another error/, 'other errors are not retried on another node')
  t.equal(
    await placement.place(request, refusing()),
    'a',
    'failed placements do not count as sessions',
  )
})

t.test('the node given as `last` gets a session only if all others refuse it', async (t) => {
  const { placement } = placing('sessions', [member('a'), member('b')], [held('b')])
  t.equal(await placement.place({ ...request, last: 'a' }, refusing()), 'b')
  t.equal(await placement.place({ ...request, last: 'a' }, refusing('b')), 'a')
  await t.rejects(placement.place({ ...request, last: 'a' }, refusing('a', 'b')), {
    code: 'NO_NODE',
  })
})

t.test('a session for a named node is never placed on another node', async (t) => {
  const members = [
    member('idle'),
    member('drained', { draining: true }),
    member('ending', {}, { state: 'leaving' }),
  ]
  const choose = () => Promise.reject(new Error('the placement program must not run'))
  const { placement, warned } = placing('sessions', members, [], { choose })
  t.equal(await placement.placeOn('drained', refusing()), 'drained')
  await t.rejects(placement.placeOn('ending', refusing()), { code: 'NO_NODE', message: /ending/ })
  await t.rejects(placement.placeOn('drained', refusing('drained')), {
    code: 'NO_NODE',
    message: /^The node drained cannot accept a session/,
  })
  await t.rejects(placement.placeOn('strange', refusing()), {
    code: 'NODE_NOT_FOUND',
    message: /^The node strange is not online/,
  })
  const broken = placement.placeOn('idle', () => Promise.reject(new Error('another error')))
  await t.rejects(broken, /another error/)
  t.strictSame(warned, [])
})

t.test('rejects with NO_NODE if the named node does not respond', async (t) => {
  const placement = new Placement({
    members: () => [member('silent'), member('idle')],
    sessions: () => [],
    strategy: 'sessions',
    isReachable: async ({ name }) => name !== 'silent',
    log: silent,
  })
  const never = () => Promise.reject(new Error('the session was placed'))
  await t.rejects(placement.placeOn('silent', never), { code: 'NO_NODE' })
})

for (const strategy of ['sessions', 'system-load'] as const) {
  t.test(`${strategy}: concurrent starts spread evenly over the nodes`, async (t) => {
    const { placement } = placing(strategy, [member('a'), member('b'), member('c')])
    let release = () => {}
    const released = new Promise<void>((resolve) => (release = resolve))
    const chosen: string[] = []
    const all = Array.from({ length: 30 }, (_, at) =>
      placement.place({ user: 'ada', seed: `${at}` }, async (node) => {
        chosen.push(node)
        await released
      }),
    )
    await new Promise(setImmediate)
    for (const name of ['a', 'b', 'c']) t.equal(chosen.filter((node) => node === name).length, 10)
    release()
    await Promise.all(all)
  })
}

const loads = fc.array(fc.integer({ min: 0, max: 400 }), { minLength: 1, maxLength: 8 })

t.test('a burst of starts balances the sum of load and starting sessions', async () => {
  await fc.assert(
    fc.property(loads, fc.nat(40), async (hundredths, burst) => {
      const members = hundredths.map((load, at) => member(`n${at}`, { load: load / 100 }))
      const sessions: Session[] = []
      const { start } = placing('system-load', members, sessions)
      for (let i = 0; i < burst; i++) await start()
      const startsOn = ({ name }: Member) => sessions.filter(({ node }) => node === name).length
      const after = members.map((each) => each.meta.load + LOAD_OF_START * startsOn(each))
      const least = Math.min(...after)
      // Before its last start, no node had a higher load than the least loaded node has now.
      return members.every(
        (each, at) => startsOn(each) === 0 || (after[at] ?? 0) - LOAD_OF_START <= least + 1e-9,
      )
    }),
    { numRuns: 50 },
  )
})

const states = fc.constantFrom<SessionState>(
  'Starting',
  'Active',
  'Idle',
  'Lost',
  'Stopping',
  'Stopped',
  'Failed',
)
const someSessions = fc.array(
  fc.record({
    node: fc.constantFrom('a', 'b', 'gone'),
    state: states,
    age: fc.integer({ min: -60_000, max: 10_000_000 }),
  }),
)

t.test('the load added for sessions is between zero and one start per session', async () => {
  await fc.assert(
    fc.property(someSessions, fc.array(fc.constantFrom('a', 'b')), (known, chosen) => {
      const sessions = known.map(({ node, state, age }) => held(node, state, age))
      const told = [member('a', { load: 0.5, sessions: 77 }), member('b', { load: 1.5 })]
      return withFresherFigures(told, sessions, chosen, Date.now()).every(({ name, meta }, at) => {
        const live = sessions.filter(
          ({ node, state }) => node === name && state !== 'Stopped' && state !== 'Failed',
        )
        const all = live.length + chosen.filter((node) => node === name).length
        const added = meta.load - (told[at]?.meta.load ?? 0)
        return meta.sessions === all && added >= 0 && added <= LOAD_OF_START * all + 1e-9
      })
    }),
  )
})

t.test(
  'the placement program chooses among nodes that accept sessions and have not refused',
  async (t) => {
    const asked: string[] = []
    const program = {
      choose: async (user: string, candidates: readonly Member[]) => {
        asked.push(`${user}: ${candidates.map(({ name }) => name).join()}`)
        return candidates.at(-1)?.name ?? ''
      },
    }
    const members = [member('a'), member('b'), member('c'), member('d', { draining: true })]
    const { placement, warned } = placing('sessions', members, [], program)
    t.equal(await placement.place(request, refusing('c')), 'b')
    t.strictSame(asked, ['ada: a,b,c', 'ada: a,b'])
    t.strictSame(warned, [])
  },
)

t.test('if the program fails, logs one warning and uses the strategy', async (t) => {
  const program = { choose: () => Promise.reject(new Error('printed nothing')) }
  const { start, warned } = placing('sessions', [member('a'), member('b')], [held('a')], program)
  t.equal(await start(), 'b')
  t.match(warned, strictly([{ problem: 'printed nothing' }]))
  t.equal(warned.length, 1)
})

t.test('skips a node that leaves while the placement program runs', async (t) => {
  const members = [member('a'), member('b')]
  const program = {
    choose: async () => {
      members.splice(0, 1)
      return 'a'
    },
  }
  t.equal(await placing('sessions', members, [], program).start(), 'b')
})

t.test('skips a node that does not respond, even if it is still a member', async (t) => {
  const asked: string[] = []
  const members = ['n1', 'n2'].map((name) => member(name))
  const placement = (dead: readonly string[]) =>
    new Placement({
      members: () => members,
      sessions: () => [held('n2')],
      strategy: 'sessions',
      isReachable: async ({ name }) => {
        asked.push(name)
        return !dead.includes(name)
      },
      log: silent,
    })
  t.equal(await placement(['n1']).place(request, refusing()), 'n2')
  t.strictSame(asked, ['n1', 'n2'], 'checks the preferred node first')
  await t.rejects(placement(['n1', 'n2']).place(request, refusing()), { code: 'NO_NODE' })
})

t.test('work in an image prefers the nodes that have it, and else waits on any', async (t) => {
  const placeWith = (ready: readonly string[]) =>
    new Placement({
      members: () => [member('full'), member('new')],
      sessions: () => [held('full')],
      strategy: 'sessions',
      images: { isReadyOn: (node) => ready.includes(node) },
      log: silent,
    }).place(request, refusing())
  t.strictSame([await placeWith(['full']), await placeWith([])], ['full', 'new'])
})
