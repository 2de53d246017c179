import t from 'tap'
import { parseDeadline } from '../../../src/cli/options/times.ts'
import { formatShortAgo } from '../../../src/system/formats/format-duration.ts'
import { fakeApi, type HttpResponse } from '../fixtures/fake-api.ts'
import { run, runWith } from '../fixtures/run.ts'

const node = {
  name: 'node-1',
  state: 'alive',
  draining: false,
  version: '0.1.0',
  url: 'http://127.0.0.1:8788',
  self: true,
  sessions: 2,
  jobs: 0,
  load: 0.256,
  joinedAt: '2026-11-01T00:00:00.000Z',
  startedAt: '2026-11-02T00:00:00.123Z',
  seenAt: '2026-11-04T00:00:00.000Z',
  leaseUntil: '2999-01-01T00:00:00.000Z',
  leftAt: null,
  lostAt: null,
  roundTripMs: 1.5,
  unreachable: [] as string[],
  databaseMs: 2,
  listening: true,
}
const failed = {
  ...node,
  name: 'node-2',
  state: 'lost',
  draining: true,
  self: false,
  load: null,
  lostAt: '2026-11-03T00:00:00.123Z',
}

t.test('node list prints a table, or the API response with --json', async (t) => {
  const seenAt = new Date(Date.now() - 300_000).toISOString()
  const items = [node, failed].map((each) => ({ ...each, seenAt }))
  const { environment } = await fakeApi(t, () => [200, { items }])
  const { code, stdout } = await runWith(environment, 'node', 'list')
  t.equal(code, 0)
  const [headings, first, second] = stdout.split('\n')
  t.match(headings, /^NAME +STATE +VERSION +SESSIONS +JOBS +LOAD +SEEN +SINCE$/)
  t.match(
    first,
    /^node-1 {2}ready +0\.1\.0 {4}2 +0 +0\.26 {2}5m ago {2}2026-11-0[12]T\d\d:\d\d:00[+-]\d\d:\d\d$/,
  )
  t.match(
    second,
    /^node-2 {2}unreachable {2}0\.1\.0 {4}2 +0 {9,}5m ago {2}2026-11-0[23]T\d\d:\d\d:00[+-]\d\d:\d\d$/,
  )
  const asJson = await runWith(environment, 'node', 'list', '--json')
  t.strictSame(JSON.parse(asJson.stdout), { items })
})

t.test('drains, undrains and removes a node by its name', async (t) => {
  const { environment, asked } = await fakeApi(t, (line) => {
    if (line === 'GET /api/v1/nodes') return [200, { items: [{ ...node, drainVersion: 3 }] }]
    return line.startsWith('DELETE')
      ? [204, null]
      : [200, { ...node, draining: line.includes('/drain') }]
  })
  t.match(await runWith(environment, 'node', 'drain', 'node-1'), {
    code: 0,
    stdout: /^node-1 {2}draining {2}2 sessions\nnode-1 is draining\. It gets no new work/,
    stderr: '',
  })
  t.match(await runWith(environment, 'node', 'undrain', 'node-1'), {
    stdout: 'node-1  ready  2 sessions\n',
  })
  t.match(await runWith(environment, 'node', 'remove', 'a/b'), { stdout: 'a/b  removed\n' })
  const asJson = await runWith(environment, 'node', 'remove', 'a/b', '--json')
  t.strictSame(JSON.parse(asJson.stdout), { name: 'a/b', removed: true })
  t.strictSame(asked.filter((request) => !request.startsWith('GET')).slice(0, 3), [
    'POST /api/v1/nodes/node-1/drain?drainVersion=3',
    'POST /api/v1/nodes/node-1/undrain?drainVersion=3',
    'DELETE /api/v1/nodes/a%2Fb',
  ])
})

t.test(
  'node drain --wait waits until the node has no sessions and jobs, and reports the rest',
  async (t) => {
    const left = [[2, 1], [2, 1], 'restarts', [1, 0], [0, 2], [0, 0]] as const
    const api = () => {
      let step = 0
      return fakeApi(t, (line) => {
        if (line.startsWith('POST')) return [200, { ...node, draining: true, jobs: 1 }]
        const now = left[step++] ?? [0, 0]
        if (now === 'restarts') return [503, failure('NODE_STOPPING', 'It restarts.')]
        const [sessions, jobs] = now
        return [200, { items: [failed, { ...node, draining: true, sessions, jobs }] }]
      })
    }
    const drain = ['node', 'drain', 'node-1', '--wait']
    t.match(await runWith((await api()).environment, ...drain), {
      code: 0,
      stdout: 'node-1  draining  0 sessions\n',
      stderr:
        'node-1 still has 2 sessions and 1 job.\nnode-1 still has 1 session.\nnode-1 still has 0 sessions and 2 jobs.\n',
    })
    const asJson = await runWith((await api()).environment, ...drain, '--json')
    t.equal(asJson.stderr, '')
    t.match(JSON.parse(asJson.stdout), { name: 'node-1', sessions: 0 })
  },
)

t.test('a deadline is a weekday, a time, a date or a duration', async (t) => {
  const tuesday = (day: number, hour: number) => new Date(2026, 10, 24 + day, hour)
  for (const [text, expected] of [
    ['Tuesday 18:00', tuesday(0, 18)],
    ['tue 9:00', tuesday(7, 9)],
    ['Wednesday 09:00', tuesday(1, 9)],
    ['Monday, 18:00', tuesday(6, 18)],
    ['18:00', tuesday(0, 18)],
    ['2026-11-25T18:00', tuesday(1, 18)],
    ['2026-11-25T18:00:00Z', new Date('2026-11-25T18:00:00Z')],
    ['2026-11-25 18:00+01:00', new Date('2026-11-25T17:00:00Z')],
    ['2h', tuesday(0, 14)],
    ['now', tuesday(0, 12)],
  ] as const)
    t.strictSame(parseDeadline(text, tuesday(0, 12)), expected, text)
  for (const text of ['Tuesday', 'Someday 18:00', 'Tuesday 25:00', '30', ''])
    t.throws(() => parseDeadline(text, tuesday(0, 12)), /Use a form like/, text)
})

t.test('node drain --wait waits for the deadline, and names what holds it up', async (t) => {
  const steps = [
    [false, 0],
    [true, 1],
    [true, 0],
  ] as const
  let step = 0
  const { environment } = await fakeApi(t, (line) => {
    if (line.endsWith('/sessions'))
      return [200, { items: [{ id: 's1', user: 'ann', ide: 'rstudio', state: 'Stopping' }] }]
    const [passed, sessions] = steps[step++] ?? [true, 0]
    const now = {
      ...node,
      draining: true,
      sessions,
      deadline: { at: node.seenAt, reason: null, passed },
    }
    return [200, line.startsWith('POST') ? now : { items: [now] }]
  })
  t.match(await runWith(environment, 'node', 'drain', 'node-1', '--deadline', '1h', '--wait'), {
    code: 0,
    stdout: /^node-1 {2}draining .*\n.*Deadline: 2026-/,
    stderr: /still has 1 session\.\n {2}s1 {2}ann {2}rstudio {2}Stopping\n$/,
  })
})

t.test('node retire waits until the cluster has found the node empty', async (t) => {
  const retiring = { ...node, draining: true, retiring: true, sessions: 0 }
  const retire = async (later: object, ...flags: string[]) => {
    const { environment } = await fakeApi(t, (line) => [
      200,
      line === 'POST /api/v1/nodes/node-1/retire' ? retiring : { items: [later] },
    ])
    return runWith(environment, 'node', 'retire', 'node-1', ...flags)
  }
  const retired = { ...retiring, retiredAt: node.seenAt }
  t.match(await retire(retired), { code: 0, stdout: 'node-1  retired  0 sessions' })
  t.match(await retire(retired, '--no-wait'), { code: 0, stdout: 'node-1  draining' })
  t.match(await retire({ ...retiring, retiring: undefined }), { code: 1, stderr: /undrained/ })
})

/** Answers a list and each change with this node. */
function always(only: object): (line: string) => HttpResponse {
  return (line) => [200, line.startsWith('GET') ? { items: [only] } : only]
}

t.test('node drain fails if the node that answers ignores the deadline', async (t) => {
  const { environment } = await fakeApi(t, always({ ...node, draining: true }))
  t.match(await runWith(environment, 'node', 'drain', 'node-1', '--deadline', '1h'), {
    code: 1,
    stderr: /without a deadline/,
  })
})

t.test('node drain --wait ends if the node cannot be drained', async (t) => {
  const cases: [answer: HttpResponse, code: string][] = [
    [[200, { items: [node] }], 'NODE_UNDRAINED'],
    [[200, { items: [failed] }], 'NODE_NOT_FOUND'],
    [[401, failure('TOKEN_INVALID', 'It was revoked.')], 'TOKEN_INVALID'],
  ]
  for (const [answer, expected] of cases) {
    const { environment } = await fakeApi(t, (line) =>
      line.startsWith('POST') ? [200, { ...node, draining: true }] : answer,
    )
    const drain = ['node', 'drain', 'node-1', '--wait', '--json']
    const { code, stderr } = await runWith(environment, ...drain)
    t.equal(code, 1)
    t.match(JSON.parse(stderr), { error: { code: expected } })
  }
})

t.test('prints API errors unchanged', async (t) => {
  const { environment } = await fakeApi(t, () => [409, failure('NODE_ONLINE', 'It is online.')])
  t.match(await runWith(environment, 'node', 'remove', 'node-1'), {
    code: 1,
    stdout: '',
    stderr: 'atelier: It is online.\n',
  })
  const asJson = await runWith(environment, 'node', 'remove', 'node-1', '--json')
  t.strictSame(JSON.parse(asJson.stderr), failure('NODE_ONLINE', 'It is online.'))
})

t.test('accepts options before or after the name of the subcommand', async (t) => {
  const none = ['--set', 'data.directory="/nowhere/a"']
  const places: readonly string[][] = [
    ['node', ...none, 'list'],
    ['node', 'list', ...none],
    ['node', '--set', 'data.directory="/nowhere/b"', 'list', ...none],
  ]
  for (const args of places) {
    t.match(await run(...args), { code: 1, stderr: /Atelier has not run on \/nowhere\/a,/ })
  }
  t.match(await run('node', 'lst'), { code: 2, stderr: /See: npm run atelier -- node --help/ })
})

t.test('formats the time since an event', (t) => {
  const cases: [ms: number, text: string][] = [
    [-5000, '0s'],
    [0, '0s'],
    [1999, '1s'],
    [119_999, '119s'],
    [120_000, '2m'],
    [3_600_000, '1h'],
    [200 * 3_600_000, '8d'],
  ]
  for (const [ms, text] of cases) t.equal(formatShortAgo(ms), text)
  t.end()
})

function failure(code: string, message: string) {
  return { error: { code, message } }
}

t.test('node list says why a node is unhealthy', async (t) => {
  const items = [{ ...node, health: { state: 'unhealthy', reason: 'No homes.' } }]
  const { environment } = await fakeApi(t, () => [200, { items }])
  t.match(await runWith(environment, 'node', 'list'), {
    stdout: / unhealthy .*\nnode-1 is unhealthy\. No homes\./,
  })
})

t.test('node drain --wait does not wait for a lost server', async (t) => {
  const lost = { ...node, state: 'lost', draining: true, lostAt: node.seenAt }
  const { environment } = await fakeApi(t, always(lost))
  t.match(await runWith(environment, 'node', 'drain', 'node-1', '--wait'), {
    code: 1,
    stderr: /node declare-dead node-1/,
  })
})
