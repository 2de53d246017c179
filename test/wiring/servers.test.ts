import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import t from 'tap'
import { LiveConfig } from '../../src/config/live-config.ts'
import { loadConfig } from '../../src/config/load.ts'
import { NodeServers } from '../../src/wiring/servers.ts'
import { readPeerTls } from '../../src/nodes/peers/peer-tls.ts'
import { freePorts } from '../../src/supervisor/start-cluster.ts'
import { authority } from '../fixtures/network/authority.ts'
import { SILENT } from '../launcher/service/fixtures/launcher-fixture.ts'

t.test('measures responses on the port for browsers and on the port for nodes', async (t) => {
  const host = '127.0.0.1'
  const own = authority(t)
  const [port] = await freePorts(host, 1, 0)
  const signed = own.sign('node-1', `IP:${host}`)
  const servers = new NodeServers({
    live: new LiveConfig(loadConfig({ settings: ['server.port=0'], dataDirectory: '/data' })),
    log: SILENT,
    files: {
      certificate: undefined,
      peerTls: readPeerTls({ peer: { port, ca_file: own.file, ...signed } }),
    },
    clients: {
      clientOf: () => ({ address: host, scheme: 'http' }),
      isTrusted: () => false,
      isFromPeer: () => false,
    },
  })
  const seen: number[] = []
  const times = { add: (_plane: string, _hop: string, status: number) => void seen.push(status) }
  servers.measureResponses(times)
  servers.connect(
    (_request, response) => void response.writeHead(204).end(),
    { handle: () => undefined, upgrade: () => undefined },
    () => undefined,
  )
  const ofBrowsers = await servers.listen(undefined, {})
  t.teardown(() => servers.close(0))
  await fetch(`http://${host}:${ofBrowsers}/`)
  t.strictSame(seen, [204])

  const [cert, key, ca] = [signed.certificate_file, signed.key_file, own.file].map((file) =>
    readFileSync(file),
  )
  const asked = request({ host, port, cert, key, ca, agent: false }).end()
  const [answer] = (await once(asked, 'response')) as [IncomingMessage]
  answer.resume()
  t.strictSame(seen, [204, 204])
})
