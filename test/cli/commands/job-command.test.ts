import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { runWith } from '../fixtures/run.ts'

const TOKEN = `atl_session.abc.1.${'x'.repeat(43)}`
const job = {
  id: 'j1',
  user: 'ada',
  name: 'model.R',
  kind: 'r',
  script: '/d/model.R',
  command: null,
  args: ['a b'],
  environmentNames: ['KEY'],
  workingDirectory: null,
  python: null,
  r: null,
  cluster: null,
  profile: null,
  node: 'node-1',
  host: null,
  session: 'abc',
  schedule: null,
  state: 'Pending',
  reason: null,
  exitCode: null as number | null,
  createdAt: '2026-11-01T00:00:00.123Z',
  startedAt: null,
  endedAt: null,
  cpuSeconds: null,
  peakMemoryBytes: null,
  outputBytes: null,
}
const failed = { ...job, state: 'Finished', exitCode: 7 }

interface Asked {
  readonly line: string
  readonly body: Record<string, unknown> | undefined
  readonly key: unknown
}

type HttpResponse = (asked: Asked, response: ServerResponse) => unknown

/** Starts an API that responds with the result of `answer` and records its requests. */
async function fakeApi(t: Test, answer: HttpResponse) {
  const requests: Asked[] = []
  const server = createServer((request, response) => void handle(request, response))
  const handle = async (request: IncomingMessage, response: ServerResponse) => {
    let text = ''
    for await (const part of request) text += String(part)
    const body = text === '' ? undefined : (JSON.parse(text) as Record<string, unknown>)
    const line = `${request.method} ${request.url}`
    const asked = { line, body, key: request.headers['idempotency-key'] }
    if (line.startsWith('GET /api/v1/sessions/')) return void response.end('{}')
    requests.push(asked)
    const json = answer(asked, response)
    if (json !== undefined) response.end(JSON.stringify(json))
  }
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => {
    server.close()
    server.closeAllConnections()
  })
  const { port } = server.address() as AddressInfo
  const environment = { ATELIER_ADDRESS: `http://127.0.0.1:${port}`, ATELIER_TOKEN: TOKEN }
  const run = (...args: readonly string[]) =>
    runWith({ ...environment, SECRET: 'hush' }, 'job', ...args)
  return { requests, run }
}

const event = (name: string, data: object) => `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`
const output = (from: number, type: string, text: string) =>
  event('output', { from, to: from + Buffer.byteLength(text), pieces: [{ type, text }] })

t.test('submits a file with its absolute path and all options', async (t) => {
  const api = await fakeApi(t, () => job)
  const submitted = await api.run(
    ...'submit model.R --name n --env A=1=2 --env SECRET --workdir w --profile large'.split(' '),
    ...'--webhook https://x/y one -- --seed -f'.split(' '),
  )
  t.strictSame(submitted, { code: 0, stdout: 'j1  Pending\n', stderr: '' })
  t.match(api.requests[0], { line: 'POST /api/v1/jobs', key: /./ })
  t.strictSame(api.requests[0]?.body, {
    name: 'n',
    profile: 'large',
    webhook: 'https://x/y',
    script: join(process.cwd(), 'model.R'),
    workingDirectory: join(process.cwd(), 'w'),
    args: ['one', '--seed', '-f'],
    environment: { A: '1=2', SECRET: 'hush' },
  })
  await api.run('submit', '/a/../b.py')
  t.strictSame(api.requests[1]?.body, { script: '/b.py', args: [], environment: {} })
  await api.run('submit', '--command', 'nightly', 'x', 'y')
  t.strictSame(api.requests[2]?.body, { command: 'nightly', args: ['x', 'y'], environment: {} })
  t.strictSame(JSON.parse((await api.run('submit', 'a.R', '--json')).stdout), job)
})

t.test('rejects an invalid command line before it sends a request', async (t) => {
  const api = await fakeApi(t, () => job)
  t.match(await api.run('submit'), { code: 1, stderr: /Name a file to run, or use --command NAME/ })
  const unset = await api.run('submit', 'a.R', '--env', 'NO_SUCH')
  t.match(unset, { code: 1, stderr: /--env NO_SUCH: this variable is not set/ })
  t.match(await api.run('submit', 'a.R', '--seed', '7'), { code: 2, stderr: /unknown option/ })
  t.match(await api.run('submit', 'a.R', '--kind', 'perl'), { code: 2, stderr: /r, python, shell/ })
  t.match(await api.run('logs', 'j1', '--tail', '0'), { code: 2, stderr: /at least 1/ })
  t.strictSame(api.requests, [])
})

t.test('lists, shows, stops and reruns jobs', async (t) => {
  const page = (next: string | null) => ({ items: [job], next })
  const api = await fakeApi(t, ({ line }) => {
    if (line.startsWith('GET /api/v1/jobs?')) return page(line.includes('cursor') ? null : 'more')
    return { ...failed, startedAt: '2026-11-01T00:00:01Z', endedAt: '2026-11-01T00:00:31Z' }
  })
  const listed = await api.run('list', '--state', 'Pending', 'Running', '--all-users')
  t.match(listed.stdout, /^ID .*USER .*REASON\nj1 {2}ada .*Pending.*\nj1 /)
  t.match(api.requests[0]?.line, /outcome=Pending%2CRunning/)
  t.match(api.requests[0]?.line, /user=\*/)
  t.equal(api.requests.length, 2)
  await api.run('list', '--limit', '1')
  t.equal(api.requests.length, 3, 'requests no more pages than needed')
  await api.run('list', '--limit', '1', '--failed')
  t.match(api.requests.at(-1)?.line, /failed=true/)
  const shown = await api.run('show', 'j/1')
  t.match(shown.stdout, /^Id +j1\n[^]*State +Failed, exit code 7\n[^]*Arguments +\["a b"\]\n/)
  t.equal(api.requests.at(-2)?.line, 'GET /api/v1/jobs/j%2F1')
  t.match(await api.run('stop', 'j1', '--force'), { code: 0, stdout: 'j1  Failed\n' })
  t.match(api.requests.at(-1), { line: 'POST /api/v1/jobs/j1/stop', body: { force: true } })
  t.match(await api.run('run-again', 'j1'), { code: 0 })
  t.match(api.requests.at(-1), { line: 'POST /api/v1/jobs/j1/run-again', key: /./ })
})

t.test('forwards stdout and stderr of a job, and exits with its exit code', async (t) => {
  let state: object = failed
  const api = await fakeApi(t, ({ line }, response) => {
    if (line === 'POST /api/v1/jobs') return job
    if (!line.includes('/output/events')) return state
    response.write(`:\n\n${event('size', { lines: 1, bytes: 3, complete: false })}`)
    response.write(output(0, 'stdout', 'out\n'))
    response.end(output(4, 'stderr', 'err\n') + event('end', {}))
    return undefined
  })
  const followed = await api.run('logs', '-f', 'j1')
  t.strictSame(followed, { code: 7, stdout: 'out\n', stderr: 'err\n' })
  t.match(await api.run('logs', 'j1'), { stderr: 'err' }, 'an ended job has its whole output')
  state = job
  const now = await api.run('logs', 'j1')
  state = failed
  t.strictSame(
    now,
    { code: 0, stdout: 'out\n', stderr: '' },
    'without -f, prints only the existing output',
  )
  const submitted = await api.run('submit', 'a.R', '--follow')
  t.match(submitted, { code: 7, stdout: 'out\n', stderr: /Submitted job j1\.\nerr\n$/ })
  const asJson = await api.run('submit', 'a.R', '--follow', '--json')
  t.match(JSON.parse(asJson.stdout), { id: 'j1', exitCode: 7 })
  t.match(asJson.stderr, /out\nerr\n$/)
})

t.test('reconnects after a broken connection and continues at the same position', async (t) => {
  let broken = 0
  const api = await fakeApi(t, ({ line }, response) => {
    if (!line.includes('/output/events')) return failed
    const from = Number(/from=(\d+)/.exec(line)?.[1])
    broken++
    if (broken === 1) {
      // The second event is incomplete.
      response.write(output(0, 'stdout', 'ä1') + output(3, 'stdout', '2').slice(0, 20), () =>
        response.destroy(),
      )
    } else if (broken === 2) {
      response.writeHead(502).end('no node')
    } else if (broken === 3) {
      response.destroy()
    } else {
      response.end(output(from, 'stdout', '2\n') + event('end', {}))
    }
    return undefined
  })
  t.strictSame(await api.run('logs', '-f', 'j1'), { code: 7, stdout: 'ä12\n', stderr: '' })
  const asked = api.requests.filter(({ line }) => line.includes('events'))
  t.match(asked[1]?.line, /from=3$/)
  t.equal(asked.length, 4)
})

t.test(
  'prints the stored output from frames, and continues after the last whole one',
  async (t) => {
    const frame = (from: number, type: string, text: string) => {
      const range = { from, to: from + text.length }
      return `${JSON.stringify({ ...range, segments: [{ type, ...range }] })}\n${text}`
    }
    const api = await fakeApi(t, ({ line }, response) => {
      if (!line.includes('/output/')) return failed
      if (line.endsWith('/frames?from=0')) {
        const frames =
          frame(0, 'stdout', 'one\n') + frame(4, 'stderr', 'two\n') + frame(8, 'stdout', 'three\n')
        response.write(frames.slice(0, -2), () => response.destroy())
      } else response.end(output(8, 'stdout', 'three\n') + event('end', {}))
      return undefined
    })
    t.strictSame(await api.run('logs', 'j1'), { code: 0, stdout: 'one\nthree\n', stderr: 'two\n' })
    t.match(api.requests.at(-1)?.line, /events\?from=8$/)
  },
)

t.test('converts --tail and --since-line to a byte position', async (t) => {
  const api = await fakeApi(t, ({ line }, response) => {
    if (line.includes('/lines')) return { total: 50, at: 1234 }
    if (!line.includes('/output/events')) return job
    response.end(event('size', { lines: 50, bytes: 0, complete: true }))
    return undefined
  })
  await api.run('logs', 'j1', '--tail', '10')
  t.match(api.requests[2]?.line, /lines\?from=40&count=1$/)
  t.match(api.requests[3]?.line, /from=1234$/)
  await api.run('logs', 'j1', '--since-line', '3')
  t.match(api.requests[6]?.line, /lines\?from=2&/)
})

t.test('reports a killed job and exits with code 1', async (t) => {
  const api = await fakeApi(t, ({ line }, response) => {
    if (!line.includes('/output/events')) return { ...job, state: 'Killed', reason: 'You did.' }
    response.end(event('end', {}))
    return undefined
  })
  const killed = { code: 1, stderr: 'atelier: Job j1 is Killed. You did.\n' }
  t.match(await api.run('logs', '-f', 'j1'), killed)
})

t.test('stops waiting if the job is lost', async (t) => {
  const message = 'The node that runs this does not answer.'
  const api = await fakeApi(t, ({ line }, response) => {
    if (line === 'POST /api/v1/jobs') return job
    if (!line.includes('/output/events')) return { ...job, state: 'Lost', reason: 'It is away.' }
    response.statusCode = 503
    return { error: { code: 'NODE_UNREACHABLE', message } }
  })
  t.match(await api.run('logs', 'j1'), { code: 1, stderr: `atelier: ${message}\n` })
  const lost = 'atelier: Job j1 is Lost. It is away.\n'
  t.match(await api.run('logs', '-f', 'j1'), { code: 75, stderr: lost })
  t.match(await api.run('submit', 'a.R', '--follow'), { code: 75 })
})

t.test('prints API errors unchanged', async (t) => {
  const api = await fakeApi(t, (_asked, response) => {
    response.statusCode = 404
    return { error: { code: 'JOB_NOT_FOUND', message: 'This job does not exist.' } }
  })
  t.match(await api.run('logs', '-f', 'x'), {
    code: 1,
    stderr: 'atelier: This job does not exist.\n',
  })
  const asJson = await api.run('show', 'x', '--json')
  t.match(JSON.parse(asJson.stderr), { error: { code: 'JOB_NOT_FOUND' } })
})

t.test(
  'finds a job by its name or the beginning of its id, and asks if several match',
  async (t) => {
    const jobs = [
      { ...failed, id: 'abcd11', name: 'fit.R' },
      { ...job, id: 'abcd22', name: 'fit.R' },
      { ...job, id: 'wxyz33', name: 'refit.R' },
      { ...job, id: 'many44', name: 'many' },
    ]
    const api = await fakeApi(t, ({ line }, response) => {
      const { pathname, searchParams } = new URL(line.split(' ')[1] ?? '', 'http://x')
      const text = searchParams.get('q')
      if (text === 'many')
        return {
          items: [
            ...Array<object>(199).fill(job),
            ...jobs.slice(searchParams.has('cursor') ? 0 : 3).slice(0, 1),
          ],
          next: 'more',
        }
      if (text !== null)
        return { items: jobs.filter(({ id, name }) => (id + name).includes(text)), next: null }
      const found = jobs.find(({ id }) => id === pathname.split('/')[4])
      if (found === undefined) response.statusCode = 404
      return found ?? { error: { code: 'JOB_NOT_FOUND', message: 'No such job.' } }
    })
    t.match(await api.run('show', 'refit.R'), { code: 0, stdout: /wxyz33/ })
    t.match(await api.run('run-again', 'wxyz'), { code: 0, stdout: /^wxyz33/ })
    t.match(await api.run('stop', 'abcd2'), { code: 0, stdout: /^abcd22/ })
    t.match(await api.run('logs', 'efit'), {
      code: 1,
      stderr: /There is no job efit\. .* job list/,
    })
    t.match(await api.run('show', 'refit'), { code: 0, stdout: /wxyz33/ })

    api.requests.length = 0
    t.match(await api.run('stop', 'fit.R'), {
      code: 1,
      stderr:
        /Several jobs are named fit.R. Use one of these ids:\n {2}abcd11 .* Failed\n {2}abcd22 .* Pending\n$/,
    })
    t.match(await api.run('stop', 'abcd', '--json'), { code: 1, stderr: /JOB_AMBIGUOUS/ })
    t.match(await api.run('stop', 'many'), { code: 1, stderr: /Too many jobs contain many/ })
    t.notMatch(api.requests.map(({ line }) => line).join(), /\d\d\/stop/, 'no job was stopped')
  },
)
