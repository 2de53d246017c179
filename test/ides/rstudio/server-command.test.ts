import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { needs } from '../../fixtures/needs.ts'
import { placeRServer } from '../../fixtures/sessions/rserver.ts'
import { asUser, makeHome, PREFIX, startIde } from '../fixtures/running-ide.ts'

/** Starts a session with the stand-in for RStudio Server, which refuses a wrong command line. */
async function startServer(t: Test, more: Parameters<typeof startIde>[2] = {}) {
  const rserver = more.rserver ?? (await placeRServer(await dataDirectory(t)))
  const running = await startIde(t, 'rstudio', { ...more, rserver })
  const { body } = await running.ask('GET', '/')
  const started = JSON.parse(body.split('\n').at(-1) ?? '') as {
    options: Record<string, string>
    pid: number
    folder: string
  }
  /** Starts rsession as RStudio Server does, with few variables, and returns its environment. */
  const startR = (env: Record<string, string> = {}) => {
    const program = started.options['rsession-path'] ?? ''
    const options = { encoding: 'utf8', env: { PATH: '/usr/bin:/bin', ...env }, ...asUser } as const
    return spawnSync(program, ['-0'], options).stdout.split('\0')
  }
  return { ...running, ...started, page: body, startR }
}

t.test(
  'RStudio Server starts in a home with an odd name, and its page gets our script',
  needs('r'),
  async (t) => {
    const home = makeHome(t, `d'Arc "and" $(id) \`id\` \\ * ünï`)
    const { folder, options, page, ask } = await startServer(t, { home })
    t.equal(folder, home)
    t.equal(options['www-root-path'], PREFIX)
    t.equal(options['rsession-which-r'], '/usr/bin/R')
    t.match(page, '<script src="./.atelier/page.js">')
    t.match((await ask('GET', '/.atelier/page.js')).body, 'My Sessions')
  },
)

t.test('options that the installed RStudio Server lacks are left out', async (t) => {
  const rserver = await placeRServer(await dataDirectory(t))
  const file = join(dirname(rserver), 'options.mjs')
  writeFileSync(file, readFileSync(file, 'utf8').replace('auth-timeout-minutes', ''))
  const { options } = await startServer(t, { rserver })
  t.equal(options['auth-timeout-minutes'], undefined)
  t.equal(options['auth-none'], '1')
})

t.test(
  'R gets the environment of the session, and its project only at the first start',
  async (t) => {
    const home = makeHome(t)
    const folder = join(home, 'my project')
    mkdirSync(folder)
    // RStudio opens only projects that its user can change.
    chmodSync(folder, 0o777)
    writeFileSync(join(folder, 'a.Rproj'), '')
    const environment = { MINE: "it's\nmine", R_HOME: '/mine', NODE_OPTIONS: '--no-such-option' }
    const { startR, directory } = await startServer(t, { home, folder, environment })
    const first = startR({ R_HOME: '/theirs', RS_LOGGER_TYPE: 'stderr' })
    for (const line of [
      "MINE=it's\nmine",
      'R_HOME=/theirs',
      'NODE_OPTIONS=--no-such-option',
      `ATELIER_DIRECTORY=${directory}`,
      `RSTUDIO_DATA_HOME=${home}/.local/share/atelier/rstudio/test`,
      `RS_INITIAL_PROJECT=${folder}/a.Rproj`,
    ]) {
      t.ok(first.includes(line), line)
    }
    t.notOk(first.includes('RS_LOGGER_TYPE=stderr'), "R's console does not show the log")
    t.notMatch(startR().join('\n'), 'RS_INITIAL_PROJECT')
  },
)

t.test("sessions keep the site's preferences, but open no port for terminals", async (t) => {
  const site = await dataDirectory(t)
  writeFileSync(
    join(site, 'rstudio-prefs.json'),
    '\uFEFF{"margin_column":99,"terminal_websockets":true}',
  )
  writeFileSync(join(site, 'repos.conf'), 'CRAN=file:///cran\n')
  const { directory } = await startServer(t, { environment: { RSTUDIO_CONFIG_DIR: site } })
  const read = (name: string) => readFileSync(join(directory, 'rstudio/xdg/rstudio', name), 'utf8')
  t.has(JSON.parse(read('rstudio-prefs.json')), { margin_column: 99, terminal_websockets: false })
  t.equal(read('repos.conf'), 'CRAN=file:///cran\n')
})

t.test('the session ends with RStudio Server', async (t) => {
  const { child, pid } = await startServer(t)
  const ended = once(child, 'exit')
  process.kill(pid, 'SIGKILL')
  t.strictSame(await ended, [137, null])
})

t.test('if the path of a socket would be too long, the error names the key', async (t) => {
  await t.rejects(startServer(t, { directoryName: 'x'.repeat(60) }), {
    message: /too long\. An administrator must set data\.directory to a shorter path: \/tmp\/x{60}/,
  })
})
