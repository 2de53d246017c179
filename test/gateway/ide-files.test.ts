import { once } from 'node:events'
import { chmod, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises'
import { createServer, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import t, { type Test } from 'tap'
import type { Visitor } from '../../src/auth/sign-ins.ts'
import { ownPrefix } from '../../src/gateway/ide-files/addresses.ts'
import { IdeFiles } from '../../src/gateway/ide-files/ide-files.ts'
import { packStaticFiles } from '../../src/ides/static-files/pack.ts'
import { SharedFiles } from '../../src/ides/static-files/shared-files.ts'
import type { Session } from '../../src/sessions/session.ts'
import { silent } from '../fixtures/silent-log.ts'

const LAB = 'venv/share/jupyter/lab/static'
const FILES = {
  'main.0a.js': 'load.e(7)',
  '7.1b.js': 'named by main',
  '8.2c.js': 'loaded later',
  'index.html': '<p>',
}
const UNKNOWN = 'f'.repeat(24)
const ADA = { cookie: 'ada' }

/** Ada's newer session has no files. */
const SESSIONS = [
  { id: 'older', user: 'ada', state: 'Idle', stateAt: new Date(1) },
  { id: 'newer', user: 'ada', state: 'Active', stateAt: new Date(2) },
  { id: 'ended', user: 'ada', state: 'Stopped', stateAt: new Date(3) },
  { id: 'bobs', user: 'bob', state: 'Active', stateAt: new Date(4) },
] as Session[]

/** Starts a node's files with an empty folder for IDEs. A cookie is the name of its user. */
async function start(t: Test) {
  const directory = await mkdtemp('/tmp/atelier-ide-files-')
  t.teardown(() => rm(directory, { recursive: true }))
  const files = new IdeFiles({
    shared: new SharedFiles({ directory, log: silent }),
    signIns: {
      visitor: async ({ headers }) =>
        headers.cookie ? ({ user: headers.cookie } as Visitor) : undefined,
    },
    sessions: { all: () => SESSIONS, get: (id) => SESSIONS.find((each) => each.id === id) },
    proxy: {
      upgrade() {},
      handle({ url = '', headers }, response) {
        const status = url.startsWith('/s/newer/') ? 404 : 200
        response.writeHead(status, { 'Cache-Control': 'public, immutable' })
        response.end(headers['atelier-files'] ?? url)
      },
    },
  })
  const control = files.before((_request, response) => response.end('control'))
  const server = createServer((asked, response) =>
    (asked.url?.startsWith('/s/') ? files.handle : control)(asked, response),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  const { port } = server.address() as AddressInfo
  const get = async (path: string, headers: IncomingHttpHeaders = {}) => {
    const sent = request({ host: '127.0.0.1', port, path, headers, agent: false }).end()
    const [answer] = (await once(sent, 'response')) as [IncomingMessage]
    const body = await buffer(answer)
    return { status: answer.statusCode, headers: answer.headers, body, text: String(body) }
  }
  const startList = async () =>
    JSON.parse((await get('/ide-files/start/jupyterlab', ADA)).text) as string[]
  /** Installs a build, makes it the current one, and returns its folder and the address of its files. */
  const install = async (name: string, more = {}, change?: (lab: string) => Promise<void>) => {
    const build = join(directory, `.jupyter-${name}`)
    await mkdir(join(build, LAB), { recursive: true, mode: 0o755 })
    for (const [file, text] of Object.entries({ ...FILES, ...more })) {
      await writeFile(join(build, LAB, file), text, { mode: 0o644 })
    }
    await change?.(join(build, LAB))
    await packStaticFiles(build, 'jupyter', new AbortController().signal)
    await rm(join(directory, 'jupyter'), { force: true })
    await symlink(build, join(directory, 'jupyter'))
    return { build, address: dirname((await startList())[0] ?? '') }
  }
  return {
    directory,
    get,
    install,
    startList,
    page: `http://127.0.0.1:${port}/s/older/lab`,
  }
}

t.test('everybody gets the files of an installation, compressed and immutable', async (t) => {
  const { get, install, startList } = await start(t)
  const { address } = await install('a')
  t.strictSame(await startList(), [`${address}/main.0a.js?v=0a`, `${address}/7.1b.js?v=1b`])
  t.equal((await get('/ide-files/start/jupyterlab')).text, '[]', 'the list needs a sign-in')
  const file = `${address}/8.2c.js?v=2c`
  const brotli = await get(file, { 'accept-encoding': 'gzip, deflate, br' })
  t.equal(String(brotliDecompressSync(brotli.body)), 'loaded later')
  t.has(brotli.headers, {
    'content-encoding': 'br',
    'content-type': 'text/javascript; charset=utf-8',
    'cache-control': 'public, max-age=31536000, immutable',
    vary: 'Accept-Encoding',
  })
  const gzip = await get(file, { 'accept-encoding': 'gzip, br;q=0' })
  t.equal(String(gunzipSync(gzip.body)), 'loaded later')
  t.equal((await get(file)).text, 'loaded later')
})

t.test('the files of the start are compressed more than the others', async (t) => {
  const { get, install } = await start(t)
  const text = Array.from(
    { length: 2000 },
    (_, at) => `function f${at * at}(){return ${at}}`,
  ).join()
  const { address } = await install('a', { '7.1b.js': `${text}7`, '8.2c.js': `${text}8` })
  const bytes = async (name: string) =>
    (await get(`${address}/${name}`, { 'accept-encoding': 'br' })).body.length
  const [ofStart, other] = [await bytes('7.1b.js'), await bytes('8.2c.js')]
  t.ok(ofStart < 0.95 * other, `${ofStart} and ${other} bytes`)
})

t.test('the address changes with the content, and an old build stays available', async (t) => {
  const { get, install } = await start(t)
  const first = await install('a')
  t.equal((await install('b')).address, first.address)
  const changed = await install('c', { '8.2c.js': 'loaded LATER' })
  t.not(changed.address, first.address)
  await rm(first.build, { recursive: true })
  t.equal((await get(`${first.address}/8.2c.js`)).text, 'loaded later')
  t.equal((await get(`${changed.address}/8.2c.js`)).text, 'loaded LATER')
})

t.test('a path reaches only the files of the index', async (t) => {
  const { get, install } = await start(t)
  const { address, build } = await install('a')
  await writeFile(join(build, LAB, 'added.js'), 'added')
  const paths = [
    'added.js',
    '../static/7.1b.js',
    '%2e%2e%2fstatic/7.1b.js',
    '/etc/passwd',
    'constructor',
  ]
  for (const path of paths) t.equal((await get(`${address}/${path}`, ADA)).status, 404, path)
  t.equal((await get(`${address}/%zz`)).status, 400)
  t.equal((await get('/ide-files/../etc/passwd')).status, 404)
})

t.test('nothing is shared that other accounts can change', async (t) => {
  const { directory, get, install, startList } = await start(t)
  await install('link', {}, (lab) => symlink('/etc/passwd', join(lab, 'link.js')))
  t.strictSame(await startList(), [], 'a folder with a link')
  await install('open', {}, (lab) => chmod(join(lab, '7.1b.js'), 0o664))
  t.strictSame(await startList(), [], 'a folder with a writable file')

  const { address, build } = await install('a')
  await chmod(directory, 0o775)
  t.strictSame(await startList(), [], 'a build in a writable folder')
  t.equal((await get(`${address}/7.1b.js`, ADA)).status, 307)
  await chmod(directory, 0o755)
  t.equal((await get(`${address}/7.1b.js`, ADA)).status, 200)
  const packed = join(build, 'static-files')
  for (const name of (await readdir(packed)).filter((each) => each !== 'index.json')) {
    if (name.endsWith('.gzip')) await chmod(join(packed, name), 0o666)
    else await rm(join(packed, name)).then(() => symlink('/etc/passwd', join(packed, name)))
  }
  for (const encoding of ['gzip', 'br']) {
    const { status } = await get(`${address}/7.1b.js`, { ...ADA, 'accept-encoding': encoding })
    t.equal(status, 307, 'a writable copy, or a link in its place')
  }
})

t.test("a node without the build redirects to the user's own address", async (t) => {
  const { get } = await start(t)
  const { status, headers } = await get(`/ide-files/${UNKNOWN}/a.js?v=1`, ADA)
  t.equal(status, 307)
  t.equal(headers.location, `${ownPrefix('ada')}/${UNKNOWN}/a.js?v=1`)
  t.equal(headers['cache-control'], 'no-store')
  t.equal((await get(`/ide-files/${UNKNOWN}/a.js`)).status, 404)
})

t.test("only its user's sessions answer at an own address, and only for that user", async (t) => {
  const { get, page } = await start(t)
  const file = `${ownPrefix('ada')}/${UNKNOWN}/a.js`
  const ofPage = await get(file, { ...ADA, referer: page })
  t.equal(ofPage.text, `/s/older/static/atelier-files/${UNKNOWN}/a.js`)
  t.equal(ofPage.headers['cache-control'], 'private, max-age=31536000, immutable')

  const missed = await get(file, { ...ADA, referer: page.replace('older', 'bobs') })
  t.strictSame([missed.status, missed.headers['cache-control']], [307, 'no-store'])
  t.equal((await get(missed.headers.location ?? '', ADA)).text, ofPage.text, 'the next session')

  t.equal((await get(file, { cookie: 'bob' })).status, 404)
  t.equal((await get(file)).status, 404)
})

t.test('other sites cannot open a file as a page', async (t) => {
  const { get, install, page } = await start(t)
  const { address } = await install('a')
  const opened = { ...ADA, accept: 'text/html' }
  for (const file of [`${address}/index.html`, `${ownPrefix('ada')}/${UNKNOWN}/index.html`]) {
    t.equal((await get(file, { ...opened, referer: 'http://other.test/' })).status, 404)
    t.equal((await get(file, { ...opened, referer: page })).status, 200)
  }
  const { headers } = await get(`${address}/index.html`, { ...opened, referer: page })
  t.equal(headers['cache-control'], 'no-store')
})

t.test('pages of IDEs get the addresses', async (t) => {
  const { get, install } = await start(t)
  const { address } = await install('a')
  const offer = async (path: string) => (await get(path, { accept: 'text/html' })).text
  t.equal(await offer('/s/older/lab'), `${ownPrefix('ada')} ${address.split('/')[2]}`)
  t.equal(await offer('/s/older/p/8000/'), '/s/older/p/8000/', 'web apps get none')
})
