import { chmod, mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { Debounced, liveNodes, Nginx, upstreamFile, Upstreams } from '../../src/gateway/nginx.ts'

const NAMED = { 'node-1': 'node-1.example.org:8787', 'node-2': 'node-2.example.org:8787' }
const TWO = Object.values(NAMED)

t.test('the shipped upstream file is identical to a generated one', async (t) => {
  const shipped = new URL('../../nginx/conf.d/atelier-upstreams.conf', import.meta.url)
  t.equal(await readFile(shipped, 'utf8'), upstreamFile(TWO, NAMED))
  t.throws(() => upstreamFile([]), /no node/)
})

t.test('the name of a node stays text in the map, and only running nodes are in it', async (t) => {
  const text = upstreamFile(['a:1'], { 'x.(y)";}$': 'a:1', gone: 'b:1' })
  t.strictSame(text.match(/"~.*/g), [
    '"~(?:^|; ?)atelier-node=x[.][(]y[)]%22%3B%7D%24(?:;|$)" atelier-node-1;',
  ])
})

t.test('a value counts as stable after the settle time', async (t) => {
  let now = 0
  const settled = new Debounced({ settleMs: 5000, now: () => now })
  const hear = (at: number, value: string) => {
    now = at
    return settled.isStable(value)
  }
  t.equal(hear(0, 'a b'), true, 'the first value is stable immediately')
  t.equal(hear(2000, 'a'), false)
  t.equal(hear(4000, 'a b'), false, 'a change back restarts the settle time')
  t.equal(hear(9000, 'a b'), true)
  t.equal(hear(10_000, 'a'), false)
  t.equal(hear(14_999, 'a'), false)
  t.equal(hear(15_000, 'a'), true)
})

t.test(
  'nginx reloads after a change, and the last valid file is kept after an error',
  async (t) => {
    const directory = t.testdir()
    const file = join(directory, 'upstreams.conf')
    const told: string[] = []
    let refuses = ''
    const nginx = {
      async check(text: string) {
        if (refuses === 'text') throw new Error('host not found')
        told.push(`check ${text.length > 0}`)
      },
      async reload() {
        if (refuses === 'reload') throw new Error('another file has a mistake')
        told.push('reload')
      },
    }
    const upstreams = new Upstreams({ file, nginx })
    t.equal(await upstreams.update(['a:1']), true)
    t.equal(await upstreams.update(['a:1']), false)
    t.strictSame(told.splice(0), ['check true', 'reload'])

    refuses = 'text'
    await t.rejects(upstreams.update(['a:1', 'unknown:1']), /host not found/)
    t.equal(await readFile(file, 'utf8'), upstreamFile(['a:1']))
    await t.rejects(upstreams.update([]), /no node/)

    refuses = 'reload'
    await t.rejects(upstreams.update(['b:1']), /another file/)
    refuses = ''
    t.equal(await upstreams.update(['b:1']), true, 'the update is retried')
    t.strictSame(told.splice(0), ['check true', 'reload'])

    const next = new Upstreams({ file, nginx })
    t.equal(await next.update(['b:1']), true)
    t.strictSame(
      told.splice(0),
      ['reload'],
      'a new process reloads nginx, in case the previous one was killed before its reload',
    )
    t.strictSame(await readdir(directory), ['upstreams.conf'])
  },
)

t.test('the error contains the nginx command that failed', async (t) => {
  const directory = t.testdir()
  await mkdir(join(directory, 'bin'))
  const program = join(directory, 'bin/nginx')
  await writeFile(program, '#!/bin/sh\necho "it is broken" >&2\nexit 1\n')
  await chmod(program, 0o755)
  await t.rejects(new Nginx({ program }).reload(), /bin\/nginx -t -q: it is broken/)
  await t.rejects(new Nginx({ program: '/no/nginx' }).reload(), /\/no\/nginx -t -q: .*ENOENT/)
})

const NOW = Date.parse('2030-01-01T12:00:00Z')
const node = (name: string, state: string, secondsAgo = 0, url = `http://${name}:8787`) => ({
  name,
  state,
  url,
  seenAt: new Date(NOW - secondsAgo * 1000).toISOString(),
})

t.test('browsers are sent only to nodes that are online', async (t) => {
  const nodes = [
    node('d', 'suspect'),
    node('b', 'alive', 2),
    node('a', 'alive'),
    node('ends', 'leaving'),
    node('dead', 'failed', 20),
    node('unheard', 'failed', 2),
    node('lost', 'lost', 60),
    node('offline', 'offline', 60),
  ]
  t.strictSame(
    liveNodes(nodes),
    ['a:8787', 'b:8787', 'd:8787', 'unheard:8787'],
    'a node without gossip is online while it renews its lease',
  )
  t.strictSame(liveNodes([]), [])
})

t.test('upstream addresses use the port for browsers', async (t) => {
  const nodes = [
    node('a', 'alive', 0, 'https://a:8788'),
    node('b', 'alive', 0, 'http://[fd00::1]:8787'),
    node('c', 'alive', 0, 'https://c'),
    node('d', 'alive', 0, 'http://d'),
  ]
  t.strictSame(liveNodes(nodes), ['[fd00::1]:8787', 'a:8788', 'c:443', 'd:80'])
  t.strictSame(liveNodes(nodes, 8787), ['[fd00::1]:8787', 'a:8787', 'c:8787', 'd:8787'])
})
