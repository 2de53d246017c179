import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import Koa from 'koa'
import t from 'tap'
import { request } from 'undici'
import { ASSET_CACHING, pages } from '../../src/api/pages.ts'
import { INERT_PARTS } from './inert-parts.ts'

t.test('the built pages', async (t) => {
  const webDirectory = fileURLToPath(new URL('../../dist/web', import.meta.url))
  const server = new Koa().use(pages({ webDirectory }, INERT_PARTS)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close())
  const get = async (path: string, encodings: string) => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`
    const { headers, body } = await request(url, { headers: { 'accept-encoding': encodings } })
    return { headers, bytes: Buffer.from(await body.arrayBuffer()) }
  }
  const page = String((await get('/', 'identity')).bytes)
  const assets = [...page.matchAll(/\/assets\/[\w.-]+/g)].map(([path]) => path)
  const script = /\/assets\/index-[\w-]+\.js/.exec(page)?.[0] ?? 'no script'
  const plain = await get(script, 'identity')
  t.equal(plain.headers['content-encoding'], undefined)

  for (const [accepted, encoding, decode] of [
    ['gzip, deflate, br, zstd', 'br', brotliDecompressSync],
    ['gzip, deflate', 'gzip', gunzipSync],
  ] as const) {
    await t.test(`are sent as ${encoding} to a browser that accepts ${accepted}`, async (t) => {
      const { headers, bytes } = await get(script, accepted)
      t.equal(headers['content-encoding'], encoding)
      t.equal(headers['content-type'], plain.headers['content-type'])
      t.equal(headers['vary'], 'Accept-Encoding')
      t.equal(headers['cache-control'], ASSET_CACHING)
      t.ok(decode(bytes).equals(plain.bytes), 'the content is the same')

      let total = 0
      for (const path of assets) total += (await get(path, accepted)).bytes.length
      t.ok(total < 320_000, `the assets of the home page have ${total} bytes`)
    })
  }
})
