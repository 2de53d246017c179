// Installs what tests need besides npm packages: Chromium and R from Debian, and the IDEs with Atelier's own installer. The arguments
// name further needs of test/fixtures/needs.ts. Skips what is already installed, and installs independent parts at the same time.
// Only root can install Debian packages. Other users get a copy of Chromium in their cache folder, and the runner skips the tests
// whose packages are missing.
import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { importSource } from './runner/compile.js'

const root = process.getuid() === 0
const { TEST_CACHE: cache } = await importSource('test/fixtures/cache.ts')
const { missingPackages, NEEDS, QUICK_NEEDS } = await importSource('test/fixtures/needs.ts')
const project = dirname(dirname(fileURLToPath(import.meta.url)))

const needs = new Set([...QUICK_NEEDS, ...process.argv.slice(2)])

const debian = fromDebian()
const outcomes = await Promise.allSettled([
  debian.then(() => Promise.all([makeDebian(), makeKubernetes(), makeHelm()])),
  installIdes('JupyterLab and code-server', { jupyter: 'jupyterlab', vscode: 'vscode' }),
  // Waits for Debian's R, because RStudio's installer would otherwise download another one.
  debian.then(() => installIdes('RStudio', { rstudio: 'rstudio' })),
])
const failed = outcomes.filter(({ status }) => status === 'rejected')
for (const { reason } of failed) {
  process.stderr.write(`Setting up the tests failed. ${reason.message}\n`)
}
process.exitCode = failed.length > 0 ? 1 : 0

/** Installs the missing packages as root. Installs only Chromium for other users. */
async function fromDebian() {
  if (root) {
    const names = [...missingPackages([...needs].map((name) => NEEDS[name]))]
    if (!findChromium()) names.push('chromium', 'fonts-dejavu-core')
    if (names.length === 0) return
    say(`installing from Debian: ${names.join(' ')}`)
    await apt(['update', '-q'])
    // With this run level, the packages start no services.
    await apt(['install', '-y', '-q', '--no-install-recommends', ...names], { RUNLEVEL: '1' })
  } else {
    if (findChromium()) return
    say(`installing Chromium into ${cache}, because only root can install packages`)
    await unpackChromium(join(cache, 'chromium'))
  }
  if (!findChromium()) {
    throw new Error('Chromium is still missing. Install it with: sudo apt-get install chromium')
  }
}

async function makeDebian() {
  if (!root || !needs.has('systemd')) return
  const isMade = existsSync(cache) && readdirSync(cache).some((name) => /^debian-\w+$/.test(name))
  if (!isMade)
    say('creating a small Debian for the tests of systemd units, which takes some minutes')
  const recipe = join(project, 'test/fixtures/hosts/debian-root.sh')
  await run('sh', [recipe, cache, 'postgresql'])
}

async function makeKubernetes() {
  if (!root || !needs.has('kubernetes')) return
  const isMade = existsSync(join(cache, 'kubernetes', 'programs', 'specs'))
  if (!isMade) say('installing Kubernetes from conda-forge')
  await run('bash', [join(project, 'test/fixtures/kubernetes/install.sh')])
}

async function makeHelm() {
  if (!needs.has('helm')) return
  if (!existsSync(join(cache, 'helm-4')))
    say("fetching helm and the schemas of Kubernetes' objects")
  await run('bash', [join(project, 'test/long/helm/install.sh'), cache])
}

/** `ides` names one IDE of each family. */
async function installIdes(title, ides) {
  const directory = join(cache, 'ides')
  const isThere = Object.keys(ides).every((family) => existsSync(join(directory, family)))
  if (!isThere) say(`installing ${title}, which takes some minutes`)
  const command = ['dist/src/main.js', 'ide', 'install', '--missing', ...Object.values(ides)]
  // Tests never contact the real gallery of extensions.
  const settings = [
    `ides.directory=${directory}`,
    'ides.vscode_extensions=[]',
    'ides.newest_r=false',
  ]
  // Tests compare sessions and jobs with the system's Python, which the installer prefers only as root.
  const env = { ...process.env, PATH: `/usr/bin:${process.env.PATH}` }
  const options = settings.flatMap((setting) => ['--set', setting])
  await run(process.execPath, [...command, ...options], env)
}

function findChromium() {
  const places = ['/usr/bin/chromium', join(cache, 'chromium', 'usr/lib/chromium/chromium')]
  return places.find((place) => existsSync(place))
}

async function apt(args, more = {}) {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive', ...more }
  for (;;) {
    try {
      return await run('apt-get', args, env)
    } catch (error) {
      // The installer of the IDEs may use apt at the same time.
      if (!/Could not get lock|is another process using it/.test(error.message)) throw error
      await delay(1000)
    }
  }
}

/** Runs a program. If it fails, throws an error with the end of its output. */
async function run(program, args, env = process.env) {
  const child = spawn(program, args, { cwd: project, env, stdio: ['ignore', 'pipe', 'pipe'] })
  let said = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => (said += text))
  }
  const code = await new Promise((resolve, reject) => {
    child.on('error', reject).on('close', resolve)
  })
  if (code !== 0) throw new Error(`${[program, ...args].join(' ')}:\n${said.slice(-2000)}`)
}

/** Downloads Chromium without root: all files that apt writes are in a private folder. */
async function unpackChromium(target) {
  const work = `${target}.new`
  rmSync(work, { recursive: true, force: true })
  for (const folder of ['state/lists/partial', 'cache/archives/partial', 'root']) {
    mkdirSync(join(work, folder), { recursive: true })
  }
  writeFileSync(join(work, 'status'), '')
  const options = [
    `Dir::State=${work}/state`,
    `Dir::State::status=${work}/status`,
    `Dir::Cache=${work}/cache`,
    'Debug::NoLocking=1',
    'APT::Sandbox::User=',
  ].flatMap((option) => ['-o', option])
  await apt([...options, 'update', '-q'])
  await apt([
    ...options,
    'install',
    '-y',
    '-q',
    '--download-only',
    '--no-install-recommends',
    'chromium',
    'fonts-dejavu-core',
  ])
  for (const file of readdirSync(join(work, 'cache/archives'))) {
    if (file.endsWith('.deb')) {
      await run('dpkg-deb', ['-x', join(work, 'cache/archives', file), join(work, 'root')])
    }
  }
  rmSync(target, { recursive: true, force: true })
  await run('mv', [join(work, 'root'), target])
  rmSync(work, { recursive: true, force: true })
}

function say(text) {
  process.stdout.write(`Setting up the tests: ${text}\n`)
}
