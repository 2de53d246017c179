import t from 'tap'
import { ApiClient } from '../../../src/cli/client/api-client.ts'
import { OwnSessions } from '../../../src/cli/client/own-sessions.ts'
import { textTable } from '../../../src/cli/print.ts'
import { fakeApi } from '../fixtures/fake-api.ts'
import { runWith } from '../fixtures/run.ts'
import { createServer } from 'node:http'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'

t.test('reads all pages of sessions', async (t) => {
  const asked: string[] = []
  const session = { name: null, ide: 'vscode', url: '', state: 'Active', reason: null, stateAt: '' }
  const client = {
    request: async (_method: string, path: string) => {
      asked.push(path)
      const isFirst = !path.includes('cursor')
      return { items: [{ ...session, id: isFirst ? 'a' : 'b' }], next: isFirst ? 'x/=' : null }
    },
  }
  const sessions = await new OwnSessions({ client }).list()
  t.strictSame(
    sessions.map(({ id }) => id),
    ['a', 'b'],
  )
  t.strictSame(asked, ['/api/v1/sessions?limit=200', '/api/v1/sessions?limit=200&cursor=x%2F%3D'])
})

t.test('stops waiting for a session if its server is lost', async (t) => {
  const states = ['Starting', 'Lost']
  const told = { id: 'a', name: null, ide: 'vscode', url: '', reason: null, stateAt: '' }
  const answer = () => ({ ...told, node: 'node-2', state: states.shift() ?? 'Lost' })
  const sessions = new OwnSessions({ client: { request: async () => answer() } })
  const waiting = sessions.started(
    await sessions.start({ ide: 'vscode' }),
    new AbortController().signal,
  )
  await t.rejects(waiting, {
    code: 'SESSION_LOST',
    message: /its server node-2 is lost.* run: npm run atelier -- session restart a$/,
  })
})

t.test('restarts a lost or ended session, which keeps its id', async (t) => {
  const told = { ide: 'vscode', url: '', reason: null, stateAt: '' }
  const items = [
    { ...told, id: 'a', name: 'thesis', state: 'Lost' },
    { ...told, id: 'b', name: 'old', state: 'Stopped' },
    { ...told, id: 'c', name: 'busy', state: 'Active' },
  ]
  const { environment, asked } = await fakeApi(t, (line) => {
    if (line.startsWith('GET')) return [200, { items, next: null }]
    if (line.includes('/c/')) {
      return [409, { error: { code: 'SESSION_NOT_LOST', message: 'It has not ended.' } }]
    }
    return [202, { ...told, id: line.split('/').at(-2), name: null, state: 'Starting' }]
  })
  const restart = (name: string) => runWith(environment, 'session', 'restart', name)
  t.match(await restart('thesis'), { code: 0, stdout: 'a  Starting\n' })
  t.match(await restart('old'), { code: 0, stdout: 'b  Starting\n' })
  t.match(await restart('busy'), { code: 1, stderr: 'atelier: It has not ended.\n' })
  t.strictSame(
    asked.filter((line) => line.startsWith('POST')),
    ['a', 'b', 'c'].map((id) => `POST /api/v1/sessions/${id}/restart`),
  )
})

t.test('a table column is as wide as its longest cell', (t) => {
  t.equal(
    textTable(
      ['A', 'LONG', 'C'],
      [
        ['one', '', 'x'],
        ['', 'two', ''],
      ],
    ),
    'A    LONG  C\none        x\n     two',
  )
  t.end()
})

t.test('passes on API errors, and reports a server that is not Atelier', async (t) => {
  const answers: [status: number, body: string][] = [
    [409, '{"error":{"code":"IDE_MISSING","message":"This IDE is not installed."}}'],
    [502, '<html>Bad gateway</html>'],
    [204, ''],
    [200, '{"a":1}'],
  ]
  const server = createServer((_request, response) => {
    const [status, body] = answers.shift() ?? [500, '']
    response.writeHead(status).end(body)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const address = `http://127.0.0.1:${port}`
  const client = new ApiClient({ address, headers: {} })
  await t.rejects(client.request('GET', '/'), {
    code: 'IDE_MISSING',
    message: 'This IDE is not installed.',
  })
  await t.rejects(client.request('GET', '/'), { code: 'NOT_ATELIER', message: /status 502/ })
  t.equal(await client.request('GET', '/'), null)
  t.strictSame(await client.request('GET', '/'), { a: 1 })
  server.close()
  server.closeAllConnections()
  await once(server, 'close')
  await t.rejects(client.request('GET', '/'), { code: 'NOT_RUNNING' })
})
