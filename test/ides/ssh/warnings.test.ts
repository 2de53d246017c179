import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import t from 'tap'
import { type Watched, warner, warningsOf } from '../../../src/ides/ssh/front/warnings.ts'
import { until } from '../../fixtures/until.ts'
import { temporaryFolder } from './fixtures.ts'

const minute = (count: number) => new Date(count * 60_000).toISOString()
const FULL = { lastUsedAt: minute(0), memoryBytes: 90, limits: { memoryBytes: 100 } }

t.test('warns of the first end, and of memory', async (t) => {
  const cases: [Partial<Watched>, RegExp][] = [
    [{ endsAt: minute(31) }, /^$/],
    [{ endsAt: minute(30) }, /30 minutes.*time limit/],
    [{ endsAt: minute(9), stopsAt: minute(5), stopsFor: 'age' }, /5 minutes.*maximum age/],
    [{ stopsAt: minute(2), stopsFor: 'idle' }, /2 minutes, unless you use it/],
    [{ stopsAt: minute(2), stopsFor: 'idle', lastUsedAt: minute(-1) }, /^$/],
    [{ ...FULL, memoryBytes: 79 }, /^$/],
    [{ ...FULL, limits: { memoryBytes: null } }, /^$/],
    [{ ...FULL, endsAt: minute(1) }, /time limit.*over 90 %/],
  ]
  for (const [session, expected] of cases)
    t.match(
      warningsOf({ lastUsedAt: minute(-60), ...session }, 0)
        .map(({ text }) => text)
        .join(),
      expected,
    )
})

t.test('warns of a maintenance at once, and again shortly before it', async (t) => {
  const maintenance = { at: minute(125), reason: 'Kernel', keeps: 'Files stay.', canMove: true }
  const at = (minutes: number) =>
    warningsOf({ lastUsedAt: minute(0), maintenance }, minutes * 60_000)[0]
  t.match(at(0)?.text, /in 2 hours 5 minutes for maintenance \(Kernel\).*Files stay.*Move now/)
  t.equal(new Set([0, 60, 100, 110, 121, 124].map((each) => at(each)?.occasion)).size, 4)
})

t.test('a warning reaches each interactive shell once, and else the client', async (t) => {
  const node = createServer((_request, response) => response.end(JSON.stringify(FULL)))
  await once(node.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void node.close())
  const session = {
    ATELIER_DIRECTORY: temporaryFolder(t),
    ATELIER_ADDRESS: `http://127.0.0.1:${(node.address() as AddressInfo).port}`,
  }
  const commands = {
    shell: 'bash --norc',
    script: "bash -c 'while read -r line; do eval $line; done'",
    tramp: 'env TERM=dumb bash --norc',
    other: 'env ATELIER_DIRECTORY=/other bash --norc',
  }
  const terminals = Object.entries(commands).map(([id, command]) => {
    const env = {
      ...session,
      ATELIER_SSH_CONNECTION: id,
      HISTFILE: '',
      PATH: '/usr/bin:/bin',
      TERM: 'xterm',
    }
    const script = spawn('script', ['-qec', command, '/dev/null'], { env })
    t.teardown(() => void script.kill('SIGKILL'))
    let shown = ''
    script.stdout.on('data', (text) => (shown += String(text)))
    return async (mark: string) => {
      script.stdin.write(`echo ${mark}$((6*7))\n`)
      await until(() => shown.includes(`${mark}42`))
      return shown.split('over 90 %').length - 1
    }
  })
  await Promise.all(terminals.map((count) => count('before')))
  const sent: string[] = []
  const warn = warner(session, { ids: Object.keys(commands), warn: (id) => sent.push(id) > 0 })
  await warn()
  await warn()
  t.strictSame(await Promise.all(terminals.map((count) => count('after'))), [1, 0, 0, 0])
  t.strictSame(sent, ['script', 'tramp', 'other'])
})

t.test(
  'a restart is announced at two checks, because a shell may start after the first',
  async (t) => {
    const restarted = { lastUsedAt: minute(0), resumed: 'It was restarted.' }
    const node = createServer((_request, response) => response.end(JSON.stringify(restarted)))
    await once(node.listen(0, '127.0.0.1'), 'listening')
    t.teardown(() => void node.close())
    const session = {
      ATELIER_DIRECTORY: temporaryFolder(t),
      ATELIER_ADDRESS: `http://127.0.0.1:${(node.address() as AddressInfo).port}`,
    }
    const [ids, sent]: [string[], string[]] = [[], []]
    const warn = warner(session, { ids, warn: (id) => sent.push(id) > 0 })
    for (const id of ['first', 'second', 'third']) {
      ids.push(id)
      await warn()
    }
    t.strictSame(sent, ['first', 'second'])
  },
)
