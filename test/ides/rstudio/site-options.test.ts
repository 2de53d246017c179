import * as fs from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { Agent, request } from 'undici'
import { rsessionIn } from '../../../src/ides/install/installed.ts'
import { readSiteOptions } from '../../../src/ides/rstudio/front/site-options-files.ts'
import { checkSiteOptions } from '../../../src/ides/rstudio/front/site-options.ts'
import { ignoredOptions } from '../../../src/ides/rstudio/rstudio.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { needs } from '../../fixtures/needs.ts'
import { placeRServer } from '../../fixtures/sessions/rserver.ts'
import { until } from '../../fixtures/until.ts'
import { CACHE, type RunningIde, startIde } from '../fixtures/running-ide.ts'

const RSESSION = rsessionIn(join(CACHE, 'rstudio'))

/** Returns a folder with these files, which all accounts can read. */
async function folderWith(t: Test, files: Record<string, string>): Promise<string> {
  const folder = await dataDirectory(t)
  fs.chmodSync(folder, 0o755)
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(folder, name)), { recursive: true })
    fs.writeFileSync(join(folder, name), text)
  }
  return folder
}

/** Lets the real rsession check a file of the site, or of an image on a host. The messages call the folder SITE. */
async function check(
  t: Test,
  text: string,
  { hostRoot = '', variables = {}, rsession = RSESSION } = {},
) {
  const directory = await folderWith(t, { 'rsession.conf': text })
  const environment = { RSTUDIO_CONFIG_DIR: directory, HOME: directory, ...variables }
  const lines: string[] = []
  const deps = { rsession, environment, directory, log: (line: string) => void lines.push(line) }
  const { values, ignored } = await checkSiteOptions(readSiteOptions(environment, hostRoot), deps)
  const decode = (value: string) => Buffer.from(value, 'latin1').toString()
  return {
    values: Object.fromEntries([...values].map(([key, value]) => [key, decode(value)])),
    messages: [...lines, ...ignored].map((line) => line.replaceAll(directory, 'SITE')),
  }
}

const BOTH = { 'copilot-enabled': '0', 'r-libs-user': '~/voilà' }

for (const [how, text, values] of [
  ["as RStudio's package creates it", '# R Session Configuration File\n\n\n', {}],
  ['without a last line break', 'copilot-enabled=0\nr-libs-user=~/voilà', BOTH],
  ['from Notepad', '\uFEFFcopilot-enabled=0\r\n\r\nr-libs-user=~/voilà\r\n', BOTH],
  ['with spaces and comments', '#a=1\n\tcopilot-enabled = 0 # no\n r-libs-user =~/voilà \n', BOTH],
  ['with a line twice', 'copilot-enabled=0\ncopilot-enabled=0\nr-libs-user=~/voilà\n', BOTH],
  ["that repeats Atelier's own value", 'session-timeout-minutes=0\n', {}],
] as const) {
  t.test(`a file ${how} applies without a message`, needs('r'), async (t) => {
    t.strictSame(await check(t, text), { values, messages: [] })
  })
}

t.test('each line without an effect is reported, and the others apply', needs('r'), async (t) => {
  const lines = [
    'copilot-enabled=1',
    'session-timeout-kill-hours=4',
    'limit-cpu-time-minutes=secret',
    'copilot-proxy-url http://ada:secret@proxy',
    // The help lists this option, but a file must not have it.
    'verify-installation=1',
    'session-timeout-minutes=30',
    'standalone=1',
    'copilot-enabled=0',
  ]
  const ignores = (key: string, line: number, reason: string) =>
    `RStudio ignores ${key && `${key} in `}line ${line} of SITE/rsession.conf, because ${reason}.`
  t.strictSame(await check(t, lines.join('\n')), {
    values: { 'copilot-enabled': '0' },
    messages: [
      ignores('copilot-enabled', 1, 'line 8 of SITE/rsession.conf sets it too'),
      ignores('session-timeout-kill-hours', 2, 'this version does not know the key'),
      ignores('limit-cpu-time-minutes', 3, 'the value is invalid'),
      ignores('', 4, 'it is not of the form key=value'),
      ignores('verify-installation', 5, 'this version does not know the key'),
      ignores(
        'session-timeout-minutes',
        6,
        'Atelier stops idle sessions itself, after sessions.stop_idle_after_seconds',
      ),
      ignores('standalone', 7, 'R would open a port to all accounts'),
    ],
  })
})

t.test('a stand-in with the words of current RStudio reports an unknown key', async (t) => {
  const script = `#!/bin/sh
echo '--test-config is deprecated' >&2
if grep -q unknown "\${2#*=}"; then echo '[FAIL] Config file: unrecognized option(s):'; exit 1; fi
echo '[PASS] Config file: no unrecognized options found'
! grep -q wrong "\${2#*=}"`
  const rsession = join(await folderWith(t, { rsession: script }), 'rsession')
  fs.chmodSync(rsession, 0o755)
  t.strictSame(await check(t, 'unknown=1\ncopilot-enabled=wrong\nr-libs-user=a', { rsession }), {
    values: { 'r-libs-user': 'a' },
    messages: [
      'RStudio ignores unknown in line 1 of SITE/rsession.conf, because this version does not know the key.',
      'RStudio ignores copilot-enabled in line 2 of SITE/rsession.conf, because the value is invalid.',
    ],
  })
})

t.test('a ban stays if rsession cannot check the file', async (t) => {
  const { values, messages } = await check(t, 'copilot-enabled=0', { rsession: '/bin/false' })
  t.strictSame(values, { 'copilot-enabled': '0' })
  t.match(messages.join('\n'), /^RStudio gets the keys of rsession\.conf unchecked/)
})

t.test('a file that cannot be read stops the start', async (t) => {
  const site = await folderWith(t, { 'rsession.conf/file': '' })
  t.throws(() => readSiteOptions({ RSTUDIO_CONFIG_DIR: site }, ''), /cannot read .*rsession\.conf/)
})

t.test("in an image, the host's keys win, except for the library", needs('r'), async (t) => {
  const hostRoot = await folderWith(t, {
    'srv/site/r.conf': 'copilot-enabled=0\nr-libs-user=~/host',
  })
  // As configuration management links it.
  fs.mkdirSync(join(hostRoot, 'etc'))
  fs.symlinkSync('/srv/site', join(hostRoot, 'etc/rstudio'))
  fs.symlinkSync('../site/r.conf', join(hostRoot, 'srv/site/rsession.conf'))
  const ofImage = 'copilot-enabled=1\nr-libs-user=~/image\nshow-help-home=1'
  const merged = { 'copilot-enabled': '0', 'show-help-home': '1' }
  const onSlurm = await check(t, ofImage, { hostRoot })
  t.strictSame(onSlurm.values, { ...merged, 'r-libs-user': '~/image' })
  t.strictSame(onSlurm.messages, [
    "RStudio ignores copilot-enabled in line 1 of the image's SITE/rsession.conf, because line 1 of the host's /etc/rstudio/rsession.conf sets it too.",
    "RStudio ignores r-libs-user in line 2 of the host's /etc/rstudio/rsession.conf, because the host's packages may not fit the image.",
  ])
  const local = await check(t, ofImage, {
    hostRoot,
    variables: { ATELIER_IMAGE_LIBRARIES: '/own' },
  })
  t.strictSame(local.values, merged)
})

/** Starts R as the page does, and returns the text that an expression gives in its console. */
async function evaluate(t: Test, { socket, home }: RunningIde, expression: string) {
  const dispatcher = new Agent({ connect: { socketPath: socket } })
  t.teardown(() => dispatcher.destroy())
  const headers = { 'x-rs-csrf-token': 'test', cookie: 'rs-csrf-token=test' }
  const call = async (method: string, params: unknown[], clientId?: string) => {
    const body = JSON.stringify({ method, params, clientId })
    const url = `http://localhost/rpc/${method}`
    const response = await request(url, { dispatcher, method: 'POST', headers, body })
    return (await response.body.json()) as { result: { clientId: string } }
  }
  const { clientId } = (await call('client_init', [])).result
  const code = `cat(${expression}, file = "~/part"); file.rename("~/part", "~/value")`
  await call('console_input', [code, '', 0], clientId)
  await until(() => fs.existsSync(join(home, 'value')))
  return fs.readFileSync(join(home, 'value'), 'utf8')
}

const SITE_FILE =
  '\uFEFFr-libs-user=~/site-library\r\nposit-assistant-enabled=0\r\nstandalone=1\r\nsession-ephemeral-env-vars=SITE_TOKEN\r\n'

t.test("R has the site's library, and the session reports the rest", needs('r'), async (t) => {
  const site = await folderWith(t, { 'rsession.conf': SITE_FILE })
  const running = await startIde(t, 'rstudio', { environment: { RSTUDIO_CONFIG_DIR: site } })
  t.equal(await evaluate(t, running, 'Sys.getenv("R_LIBS_USER")'), '~/site-library')
  const ignored = await ignoredOptions(async (path) => (await running.ask('GET', path)).body)
  t.strictSame(
    ignored.map((sentence) => sentence.split(' ')[2]),
    ['posit-assistant-enabled', 'standalone'],
  )
  t.match(running.log(), ignored.join('\n'))
})

t.test("RStudio Server in an image gets the host's keys and Atelier's", needs('r'), async (t) => {
  const rserver = await placeRServer(await dataDirectory(t))
  const rsession = join(dirname(rserver), 'rsession')
  fs.writeFileSync(rsession, `#!/bin/sh\nexec ${RSESSION} "$@"\n`)
  const text = `${SITE_FILE}copilot-enabled=0\nshow-user-identity=1\n`
  const host = await folderWith(t, { 'etc/rstudio/rsession.conf': text })
  const { ask } = await startIde(t, 'rstudio', {
    rserver,
    environment: { ATELIER_HOST_ROOT: host },
  })
  const { options } = JSON.parse((await ask('GET', '/')).body.split('\n').at(-1) ?? '') as {
    options: Record<string, string>
  }
  t.match(
    fs.readFileSync(options['rsession-config-file'] ?? '', 'utf8'),
    /^session-ephemeral-env-vars=.*:ATELIER_DIRECTORY:.*:SITE_TOKEN:.*\ncopilot-enabled=0\nsession-timeout-minutes=0\nshow-user-identity=0\n$/,
  )
})
