import { copyFile, mkdtemp, rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { builtPackage, builtVersion } from '../../fixtures/hosts/built-package.ts'
import { debianHost } from '../../fixtures/hosts/debian-host.ts'
import { network } from '../../fixtures/network/network.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { pathsInManual } from '../../packages/paths-in-manual.ts'

const NODE = '/usr/lib/atelier/node/bin/node'
const UNITS = 'atelier-launcher.service atelier.socket atelier.service'
const DATABASE = `
  runuser -u postgres -- psql -qc "create role atelier login password 'secret'" -c 'create database atelier owner atelier'
  echo postgres://atelier:secret@127.0.0.1/atelier | install -o root -g atelier -m 640 /dev/stdin /etc/atelier/database-url`

// Not in /tmp, because the node has a private /tmp.
const place = await mkdtemp(join(TEST_CACHE, 'deb-'))
t.teardown(() => rm(place, { recursive: true }))
const ides = await placePlainIde(place, NODE)
const built = await builtPackage(place)
const released = join(place, 'released.deb')
await copyFile(LAST_RELEASE.package, released)
const { hosts } = network(t, 1)
const [host] = hosts
if (!host) throw new Error('the network has no host')
const debian = await debianHost(t, {
  name: 'server',
  host,
  installed: ['lintian', 'needrestart', 'nftables', 'postgresql'],
  shown: { [place]: place },
})

/** Runs a command on the server and returns its output. Throws if the command fails. */
async function inside(command: string): Promise<string> {
  const { code, stdout, stderr } = await debian.run(command)
  if (code !== 0) throw new Error(`${command}: ${code} ${stdout} ${stderr}`)
  return stdout.trim()
}
const theIde = () => inside(`pgrep -f '^${NODE} .*/ide.mjs'`)
const mainPids = () => inside('systemctl show -P MainPID atelier.service atelier-launcher.service')
const sessions = async () => {
  const { items } = JSON.parse(await inside('atelier session list --user ada --json')) as {
    items: readonly SessionResponse[]
  }
  return items
}
let ide = ''

t.test('the package passes lintian', async (t) => {
  const checked = await debian.run(`lintian --allow-root --fail-on error,warning ${built}`)
  t.strictSame(checked, { code: 0, stdout: '', stderr: '' })
})

t.test('a new installation waits for its configuration without failed units', async (t) => {
  t.match(await inside(`apt-get install -y ${built}`), /waits for its configuration/)
  t.equal((await debian.run(`systemctl is-active ${UNITS}`)).stdout, 'inactive\n'.repeat(3))
  t.equal(await inside('systemctl list-units --failed --no-legend "atelier*"'), '')
  t.match(await inside('atelier config check'), /./)
  t.match(await debian.run('atelier start'), {
    code: 1,
    stderr: /Set database.url to your own Postgres/,
  })
})

t.test('the package has all files that the manual names', async (t) => {
  const paths = pathsInManual().map((path) => resolve('/usr/lib/atelier', path))
  t.equal(await inside(`for path in ${paths.join(' ')}; do [ -e $path ] || echo $path; done`), '')
})

t.test('the Node of the package needs no libatomic of the system', async (t) => {
  t.match(await inside(`ldd ${NODE}`), '=> /usr/lib/atelier/node/bin/libatomic.so.1')
})

t.test('the configured installation runs sessions', async (t) => {
  await inside(DATABASE)
  await inside('useradd --create-home --shell /bin/bash ada')
  await inside(`cat >> /etc/atelier/atelier.toml <<'EOF'
database.url_file = "/etc/atelier/database-url"
auth.method = "pam"
launcher.private_ports = "apps"
ides.directory = "${ides}"
EOF`)
  await inside(`systemctl enable --now ${UNITS}`)
  await until(async () => (await debian.run('curl -fs http://127.0.0.1:8787/health')).code === 0)
  await inside('atelier session start jupyterlab --wait --user ada')
  ide = await theIde()
  t.match(ide, /^\d+$/)
  const log = await inside('journalctl -o cat -u atelier.service -u atelier-launcher.service')
  t.notMatch(log, /^\(node:\d+\)/m, 'Node logs no warnings')
})

t.test(
  'a downgrade and an upgrade restart the node and the Launcher, but no session',
  async (t) => {
    await inside(
      `apt-get install -y --allow-downgrades -o Dpkg::Options::=--force-confold ${released}`,
    )
    t.not(await inside('atelier --version'), builtVersion())
    await until(async () => (await sessions().catch(() => []))[0]?.state === 'Active')
    const before = await mainPids()
    await inside(`apt-get install -y ${built}`)
    t.equal(await inside('atelier --version'), builtVersion())
    await until(async () => (await debian.run('curl -fs http://127.0.0.1:8787/health')).code === 0)
    const after = (await mainPids()).split(/\s+/)
    t.notOk(
      before.split(/\s+/).some((pid) => after.includes(pid)),
      'both processes were restarted',
    )
    t.equal(await theIde(), ide)
    t.match(await sessions(), strictly([{ state: 'Active' }]))
    t.match(await inside('cat /etc/atelier/atelier.toml'), /database-url/)
  },
)

t.test('after a library update, needrestart lists the node but no session', async (t) => {
  const library = await inside("ldd /usr/bin/sleep | grep -o '/.*/libc.so.[0-9]*'")
  await inside(`cp ${library} ${library}.new && mv ${library}.new ${library}`)
  const stale = () => inside('needrestart -b -l -r l')
  t.match(await stale(), /^NEEDRESTART-SVC: atelier\.service$/m)
  t.notMatch(await stale(), /atelier-sessions/)
  await inside('rm /etc/needrestart/conf.d/atelier.conf')
  t.match(await stale(), /atelier-sessions/, 'sessions are listed without our configuration file')
})

t.test('a removal keeps data and sessions, and a purge removes all files', async (t) => {
  await inside('apt-get remove -y atelier')
  t.equal(await theIde(), ide)
  await inside('test -e /etc/atelier/database-url -a -e /var/lib/atelier -a ! -e /usr/lib/atelier')
  await inside(`apt-get install -y ${built} && systemctl start ${UNITS}`)
  await until(async () => (await sessions().catch(() => []))[0]?.state === 'Active')
  await inside('apt-get purge -y atelier')
  await inside('test ! -e /etc/atelier -a ! -e /var/lib/atelier -a ! -e /usr/lib/atelier')
  t.equal((await debian.run('systemctl list-unit-files --no-legend "atelier*"')).stdout, '')
})
