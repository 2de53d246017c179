import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:http2'
import { join } from 'node:path'
import t from 'tap'
import { request } from 'undici'
import { WebSocket, WebSocketServer } from 'ws'
import { startNginx } from '../../fixtures/network/nginx.ts'
import { fakeNode } from './fake-node.ts'

for (const site of ['atelier', 'atelier-single-node'] as const) {
  t.test(`browsers reach the site ${site} over TLS`, async (t) => {
    const directory = t.testdir()
    const [certificate, key] = [join(directory, 'atelier.pem'), join(directory, 'atelier.key')]
    const subject = ['-subj', '/CN=127.0.0.1', '-addext', 'subjectAltName=IP:127.0.0.1']
    const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2']
    const files = ['-keyout', key, '-out', certificate]
    execFileSync('openssl', ['req', '-x509', ...kind, ...subject, ...files], { stdio: 'pipe' })
    const ca = readFileSync(certificate)
    const node = await fakeNode(t)
    node.does = ({ headers }, response) => void response.end(JSON.stringify(headers))
    const nginx = await startNginx(t, {
      host: '127.0.0.1',
      nodes: [node.address],
      site,
      tls: { certificate, key },
    })

    const led = await request(`${nginx.plainAddress}/a?b=c`, { method: 'POST', body: 'x' })
    await led.body.dump()
    t.equal(led.statusCode, 308, 'plain HTTP is redirected with the same method')
    t.equal(led.headers['location'], `${nginx.address}/a?b=c`)

    const browser = connect(nginx.address, { ca })
    const stream = browser.request({ ':path': '/s/x/' })
    const [headers] = await once(stream, 'response')
    t.equal(headers[':status'], 200, 'the site supports HTTP/2')
    const chunks: Buffer[] = []
    for await (const chunk of stream) chunks.push(chunk as Buffer)
    const seen: unknown = JSON.parse(Buffer.concat(chunks).toString())
    t.match(seen, {
      host: new URL(nginx.address).host,
      'x-forwarded-proto': 'https',
      'x-forwarded-for': '127.0.0.1',
      connection: site === 'atelier' ? undefined : 'close',
    })
    if (site === 'atelier') {
      const authority = '8050--abc.apps.example.org'
      const ofApp = browser.request({ ':path': '/', ':authority': authority })
      const body = Buffer.concat((await ofApp.toArray()) as Buffer[])
      t.match(JSON.parse(String(body)), { host: authority }, 'web apps keep their own host')
    }
    browser.close()

    const sockets = new WebSocketServer({ server: node.server })
    t.teardown(() => sockets.close())
    sockets.on('connection', (socket) => socket.send('hello'))
    const socket = new WebSocket(`${nginx.address.replace('http', 'ws')}/s/x/`, { ca })
    const [message] = await once(socket, 'message')
    t.equal(String(message), 'hello', 'a WebSocket works')
    socket.terminate()
  })
}
