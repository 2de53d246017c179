// Installs what the tests need besides npm packages: Chromium, R, load balancers and more from Debian, and JupyterLab, code-server
// and RStudio with Atelier's own installer. Skips what is already installed, and installs independent parts at the same time.
// Only root can install Debian packages. For other users, this script unpacks Chromium into their cache folder.
import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

const root = process.getuid() === 0
const cache = root ? '/var/cache/atelier-test' : join(homedir(), '.cache', 'atelier-test')
/** Debian packages for the tests, besides Chromium. `file` shows that a package is installed, and `for` names the tests that need it. */
const PARTS = [
  { name: 'iproute2', file: '/sbin/ip', for: 'interrupted networks' },
  { name: 'nftables', file: '/usr/sbin/nft', for: 'interrupted networks' },
  { name: 'faketime', file: '/usr/bin/faketime', for: 'wrong clocks' },
  { name: 'nginx-light', file: '/usr/sbin/nginx', for: 'load balancers' },
  { name: 'haproxy', file: '/usr/sbin/haproxy', for: 'load balancers' },
  { name: 'caddy', file: '/usr/bin/caddy', for: 'load balancers' },
  { name: 'prometheus', file: '/usr/bin/prometheus', for: 'metrics and alerts' },
  { name: 'pgbouncer', file: '/usr/sbin/pgbouncer', for: 'databases behind a pooler' },
  { name: 'slurmctld', file: '/usr/sbin/slurmctld', for: 'jobs on Slurm' },
  { name: 'slurmd', file: '/usr/sbin/slurmd', for: 'jobs on Slurm' },
  { name: 'slurm-client', file: '/usr/bin/sbatch', for: 'jobs on Slurm' },
  { name: 'munge', file: '/usr/sbin/munged', for: 'jobs on Slurm' },
  { name: 'slurmdbd', file: '/usr/sbin/slurmdbd', for: "Slurm's accounting" },
  { name: 'mariadb-server-core', file: '/usr/sbin/mariadbd', for: "Slurm's accounting" },
  { name: 'mariadb-client-core', file: '/usr/bin/my_print_defaults', for: "Slurm's accounting" },
  { name: 'systemd-container', file: '/usr/bin/systemd-nspawn', for: 'units in a real systemd' },
  { name: 'debootstrap', file: '/usr/sbin/debootstrap', for: 'units in a real systemd' },
  // R contains absolute paths, so it works only where Debian installs it.
  { name: 'r-base-core', file: '/usr/bin/R', for: 'sessions with R' },
  {
    name: 'r-cran-irkernel',
    file: '/usr/share/jupyter/kernels/ir/kernel.json',
    for: 'R in Jupyter',
  },
  {
    name: 'python3-flask',
    file: '/usr/lib/python3/dist-packages/flask/__init__.py',
    for: 'web apps',
  },
  { name: 'r-cran-shiny', file: '/usr/lib/R/site-library/shiny/DESCRIPTION', for: 'web apps' },
  {
    name: 'r-cran-rmarkdown',
    file: '/usr/lib/R/site-library/rmarkdown/DESCRIPTION',
    for: 'knitting',
  },
]
const project = dirname(dirname(fileURLToPath(import.meta.url)))

/** The extra packages of each small Debian in which `npm test` starts systemd units. */
const DEBIANS = [['postgresql']]

const debian = fromDebian()
const outcomes = await Promise.allSettled([
  debian.then(() => Promise.all([makeDebians(), makeKubernetes(), makeHelm()])),
  installIdes('JupyterLab and code-server', { jupyter: 'jupyterlab', vscode: 'vscode' }),
  // Waits for Debian's R, because RStudio's installer would otherwise download another one.
  debian.then(() => installIdes('RStudio', { rstudio: 'rstudio' })),
])
const failed = outcomes.filter(({ status }) => status === 'rejected')
for (const { reason } of failed) {
  process.stderr.write(`Setting up the tests failed. ${reason.message}\n`)
}
process.exitCode = failed.length > 0 ? 1 : 0

/** Installs all missing packages as root. Installs only Chromium for other users. */
async function fromDebian() {
  const missing = PARTS.filter(({ file }) => !existsSync(file))
  const names = missing.map(({ name }) => name)
  if (root) {
    if (!findChromium()) names.push('chromium', 'fonts-dejavu-core')
    if (names.length === 0) return
    say(`installing from Debian: ${names.join(' ')}`)
    await apt(['update', '-q'])
    // With this run level, the packages start no services.
    await apt(['install', '-y', '-q', '--no-install-recommends', ...names], { RUNLEVEL: '1' })
  } else {
    if (names.length > 0) {
      const tests = [...new Set(missing.map((part) => part.for))].join(', ')
      const command = `sudo apt-get install ${names.join(' ')}`
      say(
        `some packages are missing, so the tests of ${tests} will fail. To install them, run: ${command}`,
      )
    }
    if (findChromium()) return
    say(`installing Chromium into ${cache}, because only root can install packages`)
    await unpackChromium(join(cache, 'chromium'))
  }
  if (!findChromium()) {
    throw new Error('Chromium is still missing. Install it with: sudo apt-get install chromium')
  }
}

async function makeDebians() {
  if (!root) return
  const isMade = existsSync(cache) && readdirSync(cache).some((name) => /^debian-\w+$/.test(name))
  if (!isMade)
    say('creating a small Debian for the tests of systemd units, which takes some minutes')
  const recipe = join(project, 'test/fixtures/hosts/debian-root.sh')
  for (const packages of DEBIANS) await run('sh', [recipe, cache, packages.join(' ')])
}

async function makeKubernetes() {
  if (!root) return say('Kubernetes needs root, so its tests will fail')
  const isMade = existsSync(join(cache, 'kubernetes', 'programs', 'specs'))
  if (!isMade) say('installing Kubernetes from conda-forge')
  await run('bash', [join(project, 'test/fixtures/kubernetes/install.sh')])
}

async function makeHelm() {
  if (!existsSync(join(cache, 'helm-4')))
    say("fetching helm and the schemas of Kubernetes' objects")
  await run('bash', [join(project, 'test/helm/install.sh'), cache])
}

/** `ides` names one IDE of each family. */
async function installIdes(title, ides) {
  const directory = join(cache, 'ides')
  const isThere = Object.keys(ides).every((family) => existsSync(join(directory, family)))
  if (!isThere) say(`installing ${title}, which takes some minutes`)
  const command = ['dist/src/main.js', 'ide', 'install', '--missing', ...Object.values(ides)]
  await run(process.execPath, [...command, '--set', `ides.directory=${directory}`])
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
