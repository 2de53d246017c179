// Runs one member with real sockets in a separate process: `member.js NAME SEED`. See reports.ts.
import { once } from 'node:events'
import { createServer, get } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createInterface } from 'node:readline'
import { buffer } from 'node:stream/consumers'
import {
  gossipKey,
  listens,
  type Member,
  SwimMembership,
  UdpTransport,
} from '../../cluster/index.ts'
import type { Report } from './reports.ts'

const [, , name = '', seed = ''] = process.argv
// Stands for the HTTP server of a node.
const server = createServer(({ url = '' }, response) => {
  response.end(member.respondToProbe(Buffer.from(url.slice(1), 'base64url')))
})
await once(server.listen(0, '127.0.0.1'), 'listening')
const member = new SwimMembership({
  name,
  bootId: `${name}-${process.pid}`,
  url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  meta: { version: '0.1.0', sessions: 0, load: 0, draining: false },
  transport: new UdpTransport({ ip: '127.0.0.1', port: 0 }),
  tcp: { probe, listens },
  keys: [gossipKey('the secret of the gossip benchmark')],
  label: 'bench',
  seeds: () => (seed === '' ? [] : [seed]),
})

for (const event of ['join', 'update', 'restart'] as const) {
  member.on(event, (...[other]) => saw(other, other.state === 'suspect' ? 'suspect' : 'alive'))
}
for (const event of ['leave', 'fail'] as const) {
  member.on(event, (other: Member) => saw(other, 'gone'))
}

const at = Date.now()
await member.join()
report({ type: 'joined', address: member.local.address, at })

// Exit when the benchmark has ended and closes stdin.
createInterface({ input: process.stdin })
  .on('line', (order) => obey(order))
  .on('close', () => process.exit())

function probe({ url }: Pick<Member, 'url'>, sealed: Uint8Array, ms: number): Promise<Uint8Array> {
  const path = `/${Buffer.from(sealed).toString('base64url')}`
  return new Promise((resolve, reject) => {
    get(url, { path, signal: AbortSignal.timeout(ms) }, (answer) => resolve(buffer(answer))).on(
      'error',
      reject,
    )
  })
}

function obey(order: string): void {
  const now = Date.now()
  const [what, version = ''] = order.split(' ')
  if (what === 'counts') {
    report({ type: 'counts', sentBytes: member.counts().sentBytes, at: now })
  } else if (what === 'meta') {
    member.updateMeta({ version })
    report({ type: 'meta', at: now })
  } else if (what === 'leave') {
    void member.leave()
    report({ type: 'leave', at: now })
  }
}

function saw(other: Member, state: 'alive' | 'suspect' | 'gone'): void {
  report({ type: 'saw', name: other.name, state, version: other.meta.version, at: Date.now() })
}

function report(what: Report): void {
  process.stdout.write(`${JSON.stringify(what)}\n`)
}
