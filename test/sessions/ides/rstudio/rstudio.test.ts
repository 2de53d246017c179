import assert from 'node:assert/strict'
import { fc } from '../../../fixtures/properties.ts'
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { Agent, request } from 'undici'
import { Ides } from '../../../../src/sessions/ides/ides.ts'
import { optionsIn } from '../../../../src/sessions/ides/rstudio/rstudio-server.ts'
import { silent } from '../../../fixtures/silent-log.ts'
import { placeRServer } from '../../../fixtures/sessions/rserver.ts'
import { until } from '../../../fixtures/until.ts'
import { PREFIX, startIde, type RunningIde } from '../fixtures/running-ide.ts'

async function directoryFor(t: Test): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'rserver-'))
  t.teardown(() => rm(directory, { recursive: true, force: true }))
  await chmod(directory, 0o755)
  return directory
}

const context = { sessionId: 'i', prefix: '/s/i', home: '/', secret: 'x' }

async function statusOf(ides: Ides) {
  return (await ides.list()).find(({ name }) => name === 'rstudio')
}

t.test('finds RStudio Server, or says what to install', async (t) => {
  const directory = await directoryFor(t)
  const rserver = await placeRServer(directory)
  const log = silent

  const there = new Ides({ directory, path: '', rserver, log })
  t.match(await statusOf(there), { state: 'installed', version: '2024.12.0+467', message: null })

  const inPath = new Ides({ directory, path: join(directory, 'bin'), log })
  t.match(await statusOf(inPath), { state: 'installed' })

  const none = new Ides({ directory, path: '', log })
  const message = /It is not installed\./
  t.match(await statusOf(none), {
    state: 'missing',
    version: null,
    message,
    mend: /ide install rstudio$/,
  })
  await t.rejects(none.get('rstudio').command(context), { code: 'IDE_MISSING', message })

  const wrong = new Ides({ directory, path: '', rserver: join(directory, 'none'), log })
  t.match(await statusOf(wrong), { state: 'missing', message: /ides\.rserver is .*none/ })

  await writeFile(
    rserver,
    '#!/bin/sh\n[ "$1" = --version ] && exec echo 2023.06.1+524\nprintf "  --www-root-path arg\\n"\n',
  )
  t.match(await statusOf(there), {
    state: 'missing',
    message: /\(2023\.06\.1\+524\) does not support .* 2024\.12 or newer/,
  })
  await t.rejects(there.get('rstudio').command(context), { code: 'IDE_MISSING' })
})

t.test('passes only options that the installed RStudio Server supports', async (t) => {
  t.strictSame(
    [...optionsIn('Options:\n  -h [ --help ]   print\n  --www-socket arg\n    see --other\n')],
    ['help', 'www-socket'],
  )
  const directory = await directoryFor(t)
  const rserver = await placeRServer(directory)
  const options = 'options.mjs'
  const file = join(directory, 'bin', options)
  await writeFile(file, (await readFile(file, 'utf8')).replace('auth-timeout-minutes', ''))
  const ides = new Ides({ directory, path: '', rserver, log: silent })
  const { script } = await ides.get('rstudio').command(context)
  t.match(script, '--www-socket=$ATELIER_SOCKET')
  t.notMatch(script, '--auth-timeout-minutes')
})

t.test('the fake RStudio Server rejects the same requests as the real one', async (t) => {
  const running = await startIde(t, 'rstudio', {
    rserver: await placeRServer(await directoryFor(t)),
  })
  t.equal((await running.ask('GET', '/')).status, 302)
  t.equal((await running.ask('GET', `${PREFIX}/`)).status, 404, 'a prefix that is not stripped')
  const dispatcher = new Agent({ connect: { socketPath: running.socket } })
  t.teardown(() => dispatcher.destroy())
  const bare = await request('http://localhost/', { dispatcher })
  t.equal(bare.statusCode, 400, 'no headers')
  await bare.body.dump()
})

t.test('R saves its session if only the start script receives SIGTERM', async (t) => {
  const running = await startIde(t, 'rstudio', {
    rserver: await placeRServer(await directoryFor(t)),
  })
  const r = await openR(t, running)
  await r.rpc('console_input', 'x <- 42')
  process.kill(running.child.pid ?? 0, 'SIGTERM')
  t.match(await savedIn(running), { signal: 'SIGUSR1', interrupted: false, variables: { x: '42' } })
  t.equal(await exitCode(running), 0)
})

t.test('R in an endless loop is interrupted and saves its session', async (t) => {
  const running = await startIde(t, 'rstudio', {
    rserver: await placeRServer(await directoryFor(t)),
  })
  const r = await openR(t, running)
  await r.rpc('console_input', 'x <- 43')
  await r.rpc('console_input', 'repeat {}')
  process.kill(running.child.pid ?? 0, 'SIGTERM')
  t.match(await savedIn(running), {
    signal: 'SIGUSR2',
    interrupted: true,
    suspendWhenIdle: true,
    variables: { x: '43' },
  })
  t.equal(await exitCode(running), 0)
})

t.test('R saves its session when RStudio Server dies', async (t) => {
  const running = await startIde(t, 'rstudio', {
    rserver: await placeRServer(await directoryFor(t)),
  })
  const r = await openR(t, running)
  await r.rpc('console_input', 'x <- 44')
  const { pid } = running.child
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8')
  process.kill(Number(children.trim().split(' ')[0]), 'SIGKILL')
  t.match(await savedIn(running), { variables: { x: '44' } })
  t.equal(await exitCode(running), 137)
})

/** Signs in like a browser, but without the proxy, and starts R. */
async function openR(t: Test, { ide, socket }: RunningIde) {
  const dispatcher = new Agent({ connect: { socketPath: socket } })
  t.teardown(() => dispatcher.destroy())
  const ask = async (method: 'GET' | 'POST', path: string, cookie: string, body?: string) => {
    const url = `http://localhost${PREFIX}${path}`
    const headers = { cookie, ...ide.requestHeaders?.({ prefix: PREFIX, url }) }
    return request(`http://localhost${path}`, { dispatcher, method, headers, body: body ?? null })
  }
  const { headers } = await ask('GET', '/auth-sign-in?appUri=%2F', '')
  const cookie = [headers['set-cookie'] ?? []].flat().join('; ')
  const rpc = async (method: string, ...params: string[]) => {
    const answer = await ask('POST', `/rpc/${method}`, cookie, JSON.stringify({ params }))
    t.equal(answer.statusCode, 200, method)
    return answer.body.json()
  }
  await rpc('client_init')
  return { rpc }
}

async function savedIn({ home }: RunningIde): Promise<unknown> {
  const file = join(home, '.local/share/rstudio/sessions/suspended-session-data.json')
  return JSON.parse(await until(() => readFile(file, 'utf8').catch(() => undefined)))
}

async function exitCode({ child }: RunningIde): Promise<number | null> {
  await until(() => child.exitCode !== null)
  return child.exitCode
}

t.test('reads only the listed options of a help text, not those in its prose', async () => {
  const name = fc.stringMatching(/^[a-z][a-z0-9-]{0,20}$/)
  const listed = fc.tuple(name, fc.constantFrom('  --', '--', '\t--')).map((pair) => ({
    name: pair[0],
    line: `${pair[1]}${pair[0]} arg (=1)  what it does, see --${pair[0]}x`,
  }))
  const prose = name.map((word) => ({ name: undefined, line: `Use ${word} with --${word} here` }))
  fc.assert(
    fc.property(fc.array(fc.oneof(listed, prose)), fc.constantFrom('\n', '\r\n'), (lines, end) => {
      const names = lines.flatMap((each) => each.name ?? [])
      const help = lines.map(({ line }) => line).join(end)
      assert.deepEqual([...optionsIn(help)], [...new Set(names)])
    }),
  )
})
