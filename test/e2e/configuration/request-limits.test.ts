import { once } from 'node:events'
import { request } from 'node:http'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import t from 'tap'
import { configurableAtelier, TRUSTED_PROXY as PROXY } from '../../fixtures/configurable-atelier.ts'

const STRANGER = '127.0.0.3'

t.test('a node limits clients and trusts their addresses only from its proxies', async (t) => {
  const { atelier, configure } = await configurableAtelier()
  const { hostname: host, port: usedPort } = new URL(atelier.address)
  const port = Number(usedPort)
  await configure(
    '[server]\nconnections_per_client = 8\nconnections = 40\n[api]\nsign_ins_per_minute = 3\n',
  )

  /** Sends an invalid sign-in token from this address and returns the status. */
  const tryLink = async (localAddress: string, headers: Record<string, string>) => {
    const body = '{"token":"wrong"}'
    const sent = request({
      host,
      port,
      localAddress,
      agent: false,
      method: 'POST',
      path: '/api/v1/sign-in',
      headers: { 'content-type': 'application/json', 'content-length': body.length, ...headers },
    })
    sent.end(body)
    const [response] = await once(sent, 'response')
    await text(response)
    return response.statusCode as number
  }
  const tries = async (from: string, headersOf: (attempt: number) => Record<string, string>) => {
    const statuses: number[] = []
    for (let attempt = 0; attempt < 4; attempt++) {
      statuses.push(await tryLink(from, headersOf(attempt)))
    }
    return statuses
  }

  await t.test('failed sign-ins behind a proxy are counted per client', async (t) => {
    const same = (client: string) => () => ({ 'x-forwarded-for': client })
    const failing = await tryLink(PROXY, same('198.51.100.1')())
    t.not(failing, 429)
    const inAll = [failing, failing, failing, 429]
    t.same(await tries(PROXY, same('198.51.100.2')), inAll)
    t.same(await tries(PROXY, same('198.51.100.3')), inAll, 'each client has its own count')
    const spoofing = (attempt: number) => ({ 'x-forwarded-for': `1.1.1.${attempt}, 198.51.100.4` })
    t.same(await tries(PROXY, spoofing), inAll, 'a forged header does not evade the limit')
    const strange = (attempt: number) => ({ 'x-forwarded-for': `1.1.1.${attempt}` })
    t.same(await tries(STRANGER, strange), inAll, 'headers are ignored without the proxy')
  })

  await t.test('the forwarded host is trusted only from the proxy', async (t) => {
    const headers = {
      host: 'inner.example',
      origin: 'https://bench.example',
      'x-forwarded-host': 'bench.example',
      'x-forwarded-for': '198.51.100.5',
    }
    t.not(await tryLink(PROXY, headers), 403)
    t.equal(await tryLink('127.0.0.4', headers), 403)
    t.equal(await tryLink(PROXY, { ...headers, 'x-forwarded-host': 'evil.example' }), 403)
  })

  await t.test('a request whose body never arrives times out', async (t) => {
    const socket = connect(port, host)
    const head = 'POST /api/v1/sign-in HTTP/1.1\r\nHost: x\r\nContent-Type: application/json'
    socket.write(`${head}\r\nContent-Length: 9\r\n\r\n`)
    t.match(await text(socket), /^HTTP\/1\.1 408 .*arrived for 5 seconds/s)
  })

  await t.test('connections are limited per client and in total', async (t) => {
    const open = async (localAddress: string, count: number) => {
      for (let at = 0; at < count; at++) {
        const socket = connect({ host, port, localAddress })
        t.teardown(() => socket.destroy())
        await once(
          socket.on('error', () => undefined),
          'connect',
        )
      }
    }
    const ask = async (localAddress: string) => {
      const socket = connect({ host, port, localAddress })
      socket.write('GET /health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n')
      return text(socket)
    }
    await open('127.0.0.5', 8)
    t.match(await ask('127.0.0.5'), /^HTTP\/1\.1 503 .*limit of 8 open connections/s)
    t.match(await ask('127.0.0.6'), /^HTTP\/1\.1 200 /)
    await open(PROXY, 40)
    t.match(await ask('127.0.0.6'), /^HTTP\/1\.1 503 .*limit of 40 open connections/s)
  })
})
