import { mkdtemp, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { pageNamed } from '../../docs/fixtures/pages.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { sectionOf, stepsOf } from '../../fixtures/clients/follow-page.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { debianHost } from '../../fixtures/hosts/debian-host.ts'
import { network } from '../../fixtures/network/network.ts'
import { PROJECT } from '../../packages/tarball-contents.ts'

const IDES = join(TEST_CACHE, 'ides')
const FILE = '/srv/ides.tar'
const UNPACK =
  stepsOf(sectionOf(pageNamed('ides.md'), 'Servers without internet access')).at(-1)?.commands ?? ''

// The file is too large for a temporary folder in memory.
const folder = await mkdtemp(join(TEST_CACHE, 'offline-'))
t.teardown(() => rm(folder, { recursive: true }))
const [deb, packed] = [await builtPackage(folder), join(folder, 'ides.tar')]
await execa('node', [
  join(PROJECT, 'dist/src/main.js'),
  'ide',
  'pack',
  packed,
  '--set',
  `ides.directory=${IDES}`,
])
const [host] = network(t, 1).hosts
if (!host) throw new Error('the network has no host')
const server = await debianHost(t, {
  name: 'offline',
  host,
  installed: ['python3', 'r-base-core'],
  atHand: ['curl', 'nftables', 'nginx-light', 'openssl', 'postgresql'],
  shown: { [join('/srv', basename(deb))]: deb, [FILE]: packed },
})

t.test('the server has no route to other networks', async (t) => {
  t.match(await server.run('apt-get install -y /srv/atelier_*.deb'), { code: 0 })
  t.notMatch((await server.run('cat /proc/net/route')).stdout, /^\S+\t00000000\t/m)
})

t.test('a server that cannot run the IDEs is refused with all reasons', async (t) => {
  // A STAND-IN for an older system, on which the package itself still runs.
  const older = `printf '#!/bin/sh\\necho glibc 2.28\\n' | install /dev/stdin /usr/local/bin/getconf`
  const { code, stderr } = await server.run(`${older}; mv /usr/bin/R /usr/bin/R.away; ${UNPACK}`)
  await server.run('rm /usr/local/bin/getconf; mv /usr/bin/R.away /usr/bin/R')
  t.equal(code, 1)
  t.match(stderr, /For VS Code, the server needs glibc 2\.3\d, but it has 2\.28\./)
  t.match(stderr, 'For RStudio, the server needs /usr/bin/R.')
  t.match(stderr, `They work only in ${IDES}`)
  t.notMatch((await server.run('ls -A /var/lib/atelier/ides')).stdout, /\S/)
})

t.test(
  'the command of the manual installs all IDEs, and other accounts can run them',
  async (t) => {
    await server.run(
      `printf '[ides]\\ndirectory = "${IDES}"\\n' >/etc/atelier/atelier.toml; useradd ada`,
    )
    t.match(await server.run(`umask 077; ${UNPACK}`), {
      code: 0,
      stdout: /New sessions get Jupyter, VS Code, RStudio and the extensions of VS Code from/,
    })
    const { items } = JSON.parse((await server.run('atelier ide list --json')).stdout) as {
      items: { state: string }[]
    }
    t.strictSame(
      items.map(({ state }) => state),
      Array(4).fill('installed'),
    )
    t.match(await server.run(`runuser -u ada -- ${IDES}/jupyter/venv/bin/jupyter-lab --version`), {
      code: 0,
      stdout: /^4\./,
    })
    const again = await server.run('atelier ide install --missing jupyterlab')
    t.match(again, { code: 0, stdout: /already installed/ })
  },
)
