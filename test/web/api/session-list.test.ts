import t from 'tap'
import {
  mergedList,
  newerOf,
  newestFirst,
  withoutSession,
  withSession,
  withUsage,
} from '../../../src/web/api/session-list.ts'
import type { SessionView } from '../../../src/web/api/session-view.ts'

const view = (id: string, version: number, more: Partial<SessionView> = {}): SessionView => ({
  id,
  user: 'ann',
  name: null,
  node: 'node-1',
  reachable: true,
  ide: 'jupyterlab',
  python: null,
  r: null,
  profile: null,
  folder: null,
  cluster: null,
  options: null,
  host: null,
  waitsFor: null,
  expectedStart: null,
  endsAt: null,
  limits: { cpus: null, memoryBytes: null },
  url: `/s/${id}/`,
  state: 'Active',
  desired: 'running',
  reason: null,
  logTail: null,
  createdAt: '2026-01-01T00:00:00Z',
  startedAt: '2026-01-01T00:00:00Z',
  stateAt: '2026-01-01T00:00:00Z',
  lastUsedAt: '2026-01-01T00:00:00Z',
  stopsAt: null,
  stopsFor: null,
  keepUntil: null,
  keepUntilAtMost: '2026-01-08T00:00:00Z',
  cpuPercent: null,
  memoryBytes: null,
  version,
  ...more,
})

t.test(
  'the newer version of a session wins, and for equal versions the last one received',
  async (t) => {
    const told = view('a', 2, { cpuPercent: 5 })
    t.equal(newerOf(undefined, told), told)
    t.equal(newerOf(view('a', 1), told), told)
    t.equal(newerOf(view('a', 2), told), told)
    const newer = view('a', 3)
    t.equal(newerOf(newer, told), newer)
  },
)

t.test('adds a new session, and replaces a known one only with a newer version', async (t) => {
  const list = [view('a', 2), view('b', 2)]
  t.same(
    withSession(list, view('c', 1)).map(({ id }) => id),
    ['c', 'a', 'b'],
  )
  t.same(
    withSession(list, view('b', 3)).map(({ version }) => version),
    [2, 3],
  )
  t.same(
    withSession(list, view('b', 1)).map(({ version }) => version),
    [2, 2],
  )
})

t.test('removes a session from the list', async (t) => {
  t.same(
    withoutSession([view('a', 1), view('b', 1)], 'a').map(({ id }) => id),
    ['b'],
  )
})

t.test('updates the usage of known sessions without changing their version', async (t) => {
  const list = withUsage(
    [view('a', 2), view('b', 2)],
    [
      { id: 'b', cpuPercent: 50, memoryBytes: 1024 },
      { id: 'z', cpuPercent: 1, memoryBytes: 1 },
    ],
  )
  t.same(
    list.map(({ cpuPercent }) => cpuPercent),
    [null, 50],
  )
  t.same(
    list.map(({ version }) => version),
    [2, 2],
  )
})

t.test(
  'a loaded list adds and removes sessions, but keeps newer versions from events',
  async (t) => {
    const known = [view('a', 5, { state: 'Stopped' }), view('gone', 1)]
    const list = mergedList(known, [view('a', 4), view('new', 1)])
    t.same(
      list.map(({ id, state }) => `${id} ${state}`),
      ['a Stopped', 'new Active'],
    )
  },
)

t.test('sorts the newest session first, regardless of its state', async (t) => {
  const list = [
    view('old', 1, { createdAt: '2026-01-01T00:00:00Z' }),
    view('new', 1, { createdAt: '2026-01-03T00:00:00Z', state: 'Failed' }),
    view('mid', 1, { createdAt: '2026-01-02T00:00:00Z' }),
  ]
  t.same(
    newestFirst(list).map(({ id }) => id),
    ['new', 'mid', 'old'],
  )
})
