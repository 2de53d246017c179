import { connect } from 'node:net'
import t from 'tap'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'

t.test('malformed requests and connection resets do not harm the server', async (t) => {
  const { atelier } = await sharedAtelier()
  const { hostname, port } = new URL(atelier.address)
  const rubbish = [
    'GET\r\n\r\n',
    '\u0000\u0001\u0002\r\n\r\n',
    'GET /s/../api/v1/sessions HTTP/1.1\r\nHost: x\r\n\r\n',
    'GET /s/%00/ HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n',
    'GET /elsewhere HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n',
    'POST /api/v1/sign-in HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n',
    `GET /${'x'.repeat(100_000)} HTTP/1.1\r\nHost: x\r\n\r\n`,
    'GET http://other.example/ HTTP/1.1\r\nHost: other.example\r\n\r\n',
    'GET //other.example/%2e%2e HTTP/1.1\r\nHost: x\r\n\r\n',
    'GET /assets/..%2f..%2f..%2fpackage.json HTTP/1.1\r\nHost: x\r\n\r\n',
  ]
  for (const bytes of rubbish) {
    const answer = await send(bytes)
    t.notMatch(answer, /node_modules|at .*\.js:|\/work\/|"scripts"/, bytes.slice(0, 50))
    t.match(answer, /^$|^HTTP\/1.1 (200|30\d|4\d\d)/)
  }
  t.equal((await fetch(`${atelier.address}/health`)).status, 200)

  const before = await atelier.pid('node')
  for (const path of ['/x', '/s/aaaaaaaaaaaa/', '/api/v1/events']) {
    for (let times = 0; times < 20; times++) await sendAndReset(path)
  }
  const idle = connect(Number(port), hostname)
  t.teardown(() => idle.destroy())
  idle.write(upgradeOf('/x'))
  await until(() => idle.bytesRead > 0)
  t.equal((await fetch(`${atelier.address}/health`)).status, 200)
  t.equal(await atelier.pid('node'), before, 'the node survived connection resets during upgrades')

  function sendAndReset(path: string): Promise<void> {
    return new Promise((resolve) => {
      const socket = connect(Number(port), hostname, () => {
        socket.write(upgradeOf(path), () => socket.resetAndDestroy())
      })
      socket.on('error', () => undefined).on('close', () => resolve())
    })
  }

  function upgradeOf(path: string): string {
    return `GET ${path} HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n`
  }

  function send(bytes: string): Promise<string> {
    return new Promise((resolve) => {
      let answer = ''
      const socket = connect(Number(port), hostname, () => socket.end(bytes))
      socket.setEncoding('latin1').on('data', (text) => (answer += text))
      socket.on('error', () => undefined).on('close', () => resolve(answer))
    })
  }
})
