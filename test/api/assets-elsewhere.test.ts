import { once } from 'node:events'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import Koa from 'koa'
import t, { type Test } from 'tap'
import { assetsElsewhere } from '../../src/api/assets-elsewhere.ts'
import { errorMiddleware } from '../../src/api/middleware.ts'
import { pages } from '../../src/api/pages.ts'
import { PeerAssets } from '../../src/nodes/peers/peer-assets.ts'
import { PeerClient } from '../../src/nodes/peers/peer-client.ts'
import { SealedHops } from '../../src/nodes/peers/sealed-hops.ts'
import { silent } from '../fixtures/silent-log.ts'
import { INERT_PARTS } from './inert-parts.ts'

const KEY = Buffer.alloc(32, 7)

/** Starts two nodes with one asset each that request assets from each other. `asked` lists the requests of a node. */
async function startNodes(t: Test, assets: Readonly<Record<string, string>>) {
  const nodes: { name: string; url: string; asked: string[] }[] = []
  const directory = t.testdir()
  for (const [name, asset] of Object.entries(assets)) {
    const webDirectory = join(directory, name)
    await mkdir(join(webDirectory, 'assets'), { recursive: true })
    await writeFile(join(webDirectory, 'assets', asset), `made by ${name}`)
    const hops = new SealedHops({ key: KEY, node: name })
    const client = new PeerClient({ hops })
    t.teardown(() => client.close())
    const others = () => nodes.filter((node) => node.name !== name)
    const asked: string[] = []
    const app = new Koa()
    app.use(errorMiddleware(silent))
    app.use((ctx, next) => {
      asked.push(ctx.url)
      return next()
    })
    app.use(
      assetsElsewhere({
        peerAssets: new PeerAssets({ others, client }),
        isFromPeer: (request) => hops.open(request) !== undefined,
        clientOf: () => ({ address: '192.0.2.7' }),
      }),
    )
    app.use(pages({ webDirectory }, INERT_PARTS))
    const server = app.listen(0, '127.0.0.1')
    await once(server, 'listening')
    t.teardown(() => void server.close())
    nodes.push({ name, asked, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` })
  }
  const [first, second] = nodes
  if (first === undefined || second === undefined) throw new Error('the test needs two nodes')
  return { first, second }
}

t.test('serves an asset of another node like its own', async (t) => {
  const { first, second } = await startNodes(t, {
    one: 'index-CRfJpNvB.js',
    two: 'index-x_-45678.js',
  })
  for (const { url } of [first, second]) {
    for (const [asset, text] of [
      ['index-CRfJpNvB.js', 'made by one'],
      ['index-x_-45678.js', 'made by two'],
    ]) {
      const answer = await fetch(`${url}/assets/${asset}`)
      t.equal(await answer.text(), text)
      t.match(Object.fromEntries(answer.headers), {
        'content-type': 'text/javascript; charset=utf-8',
        'content-length': '11',
        'cache-control': 'public, max-age=31536000, immutable',
      })
    }
  }
  const head = await fetch(`${first.url}/assets/index-x_-45678.js`, { method: 'HEAD' })
  t.equal(head.headers.get('content-length'), '11')
})

t.test('serves an asset that was removed from the only node that had it', async (t) => {
  const { first, second } = await startNodes(t, { one: 'a-12345678.js', two: 'b-12345678.js' })
  await (await fetch(`${first.url}/assets/b-12345678.js`)).text()
  await rm(join(t.testdirName, 'two/assets/b-12345678.js'))
  const answer = await fetch(`${second.url}/assets/b-12345678.js`)
  t.equal(await answer.text(), 'made by two')
})

t.test('asks each node once for a missing asset, without loops', async (t) => {
  const { first, second } = await startNodes(t, { one: 'a-12345678.js', two: 'b-12345678.js' })
  const answer = await fetch(`${first.url}/assets/c-12345678.js`)
  t.equal(answer.status, 404)
  t.equal(answer.headers.get('cache-control'), 'no-store')
  t.equal(first.asked.length, 1)
  t.equal(second.asked.length, 1)
})

t.test('asks other nodes only for valid asset names', async (t) => {
  const { first, second } = await startNodes(t, { one: 'a-12345678.js', two: 'b-12345678.js' })
  const names = [
    'b.js',
    '.b-12345678.js',
    'b-12345678',
    'x/b-12345678.js',
    '..%2fassets%2fb-12345678.js',
    '%62-12345678.js',
    `${'b'.repeat(200)}-12345678.js`,
  ]
  for (const name of names) {
    const { status } = await fetch(`${first.url}/assets/${name}`)
    t.equal(status, 404, name)
  }
  const post = await fetch(`${first.url}/assets/b-12345678.js`, { method: 'POST' })
  t.equal(post.status, 405)
  t.strictSame(second.asked, [])
})

t.test('limits requests for unknown assets, and still serves known ones', async (t) => {
  const { first, second } = await startNodes(t, { one: 'a-12345678.js', two: 'b-12345678.js' })
  t.equal((await fetch(`${first.url}/assets/b-12345678.js`)).status, 200)
  const made = Array.from({ length: 100 }, (_, at) => `c-${String(at).padStart(8, '0')}.js`)
  const answers = await Promise.all(made.map((name) => fetch(`${first.url}/assets/${name}`)))
  t.ok(answers.some(({ status }) => status === 429))
  t.ok(second.asked.length <= 61, `${second.asked.length} requests`)
  t.equal((await fetch(`${first.url}/assets/b-12345678.js`)).status, 200)
})
