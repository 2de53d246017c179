import t from 'tap'
import { type Line, planRoom, type RunningClaim } from '../../src/placement/room-plan.ts'
import { maxRequestOn, roomForJobs } from '../../src/placement/room.ts'

const GIB = 2 ** 30
const PLAIN = { isOfSweep: false, isChild: false }

const running = (user: string, cpus: number, memoryBytes: number, more = {}): RunningClaim => ({
  ...PLAIN,
  user,
  room: { cpus, memoryBytes },
  isHere: true,
  isParent: false,
  createdAt: 0,
  startedAt: 0,
  ...more,
})

/** Returns a line whose jobs have the name `user`, or `name`. */
function waiting(
  user: string,
  cpus: number,
  memoryBytes: number,
  { count = 1, at = 1, name = user, ...more }: Record<string, unknown> = {},
) {
  const jobs = Array.from({ length: Number(count) }, () => ({
    name: String(name),
    createdAt: new Date(Number(at)),
  }))
  return {
    ...PLAIN,
    user,
    jobs,
    request: { cpus, memoryBytes },
    owner: 'own',
    keepsRoom: true,
    ...more,
  } as Line<(typeof jobs)[number]>
}

/** Returns the jobs that start on a server with 4 processors and a memory of 10, and what the others lack. */
function plan(
  claims: readonly RunningClaim[],
  lines: readonly ReturnType<typeof waiting>[],
  { limit = Infinity, memoryBytes = 10 } = {},
) {
  const maxRequest = { cpus: 4, memoryBytes: 10 }
  const { starts, waits } = planRoom({
    maxRequest,
    capacity: { cpus: 4, memoryBytes },
    running: claims,
    lines,
    limitOf: () => limit,
    now: 100,
  })
  return [
    ...starts.map(({ job }) => job.name),
    ...waits.map(({ job, lack }) => `${job.name}: ${lack}`),
  ]
}

t.test('jobs start while their processors and memory fit', async (t) => {
  t.strictSame(plan([], [waiting('ada', 2, 1, { count: 10 })]), ['ada', 'ada', 'ada: processors'])
  t.strictSame(plan([], [waiting('ada', 1, 4, { count: 10 })]), ['ada', 'ada', 'ada: memory'])
})

t.test('users take turns, beginning with the one who has the least', async (t) => {
  const lines = [waiting('ada', 1, 1, { count: 9 }), waiting('bob', 1, 1, { count: 9, at: 2 })]
  t.strictSame(plan([running('ada', 1, 1)], lines).slice(0, 3), ['bob', 'ada', 'bob'])
})

t.test("a user's first job shares busy processors, but never memory", async (t) => {
  const busy = [running('ada', 4, 8, { isOfSweep: true })]
  t.strictSame(plan(busy, [waiting('bob', 2, 1, { count: 2 })]), ['bob', 'bob: processors'])
  t.strictSame(plan(busy, [waiting('bob', 1, 3)]), ['bob: memory'])
})

t.test("a single job passes its user's sweep", async (t) => {
  const sweep = { isOfSweep: true }
  const lines = [
    waiting('ada', 1, 1, { ...sweep, count: 9, at: 0 }),
    waiting('ada', 1, 1, { name: 'single' }),
  ]
  t.strictSame(plan([running('ada', 4, 1, sweep)], lines), ['single', 'ada: processors'])
  t.strictSame(plan([running('ada', 1, 1, sweep)], lines, { limit: 2 }), ['single', 'ada: limit'])
})

t.test('small jobs pass a large one only with memory that it does not need', async (t) => {
  const lines = [waiting('bob', 1, 8), waiting('cyd', 0.1, 1, { count: 9, at: 2 })]
  t.strictSame(plan([running('ada', 1, 5)], lines), ['cyd', 'cyd', 'bob: memory', 'cyd: turn'])
  t.equal(
    plan([], lines, { memoryBytes: 7 }).filter((name) => name === 'cyd').length,
    7,
    'no job waits for sessions',
  )
})

t.test('one child runs although its parents take all places and processors', async (t) => {
  const parents = [
    running('ada', 2, 1, { isParent: true }),
    running('ada', 2, 1, { isParent: true }),
  ]
  const children = (memory: number) => [waiting('ada', 1, memory, { count: 2, isChild: true })]
  t.strictSame(plan(parents, children(1), { limit: 2 }), ['ada', 'ada: limit'])
  t.strictSame(plan(parents, children(9), { limit: 2 }), ['ada: parents'])
})

t.test('sessions keep their reserve, and room to grow', async (t) => {
  const server = { cpus: 8, memoryBytes: 104 * GIB }
  const forJobs = (gib: number) =>
    roomForJobs(server, 20, { cpus: 0, memoryBytes: gib * GIB }).memoryBytes / GIB
  t.strictSame([0, 10, 50].map(forJobs), [80, 80, 40])
  t.strictSame(maxRequestOn(server, 20), { cpus: 8, memoryBytes: 80 * GIB })
})
