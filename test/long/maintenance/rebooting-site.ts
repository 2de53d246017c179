import { existsSync, readFileSync } from 'node:fs'
import { chmod } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import type { Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import type { DebianHost } from '../../fixtures/hosts/debian-host.ts'
import { installation, SITE } from '../../fixtures/hosts/installation.ts'
import { until } from '../../fixtures/until.ts'
import { strictRun } from '../limits/server.ts'

const FOLDER = '/srv/package'
const NODES = ['node-1', 'node-2']
const CERTIFICATE = '/etc/atelier/tls/fullchain.pem'
const SETTINGS = `
[jobs]
shortest_interval_seconds = 10
[sessions]
start_timeout_seconds = 300
[launcher]
home_marker = "/home/.atelier-homes"
[limits.ada]
jobs = 1`

/**
 * Installs two servers with shared homes by the manual, and a workstation from which root reaches both by SSH. node-1 is
 * the entrance and has the database. Ada may run one job at a time.
 */
export async function rebootingSite(t: Test) {
  const homes = await dataDirectory(t)
  await chmod(homes, 0o755)
  const site = await installation(t, {
    names: [...NODES, 'workstation'],
    site: { server: 'node-1', certificate: CERTIFICATE },
    packages: { [FOLDER]: await builtPackage(await dataDirectory(t)) },
    transcript: 'maintenance.txt',
    atHand: ['nftables', 'openssh-server', 'postgresql'],
    shared: { '/home': homes },
  })
  const on = (name: string, command: string, input?: string) =>
    strictRun(site.server(name))(command, input)
  await site.follow('install-by-hand.md', {
    section: 'Several servers, without nginx',
    folder: FOLDER,
  })
  const certificate = readFileSync(site.server('node-1').root + CERTIFICATE, 'utf8')
  await on(
    'workstation',
    `set -e
    apt-get install -y --no-install-recommends openssh-client ${FOLDER}/*.deb
    mkdir -p .ssh
    ssh-keygen -q -N '' -t ed25519 -f .ssh/id_ed25519
    printf 'StrictHostKeyChecking accept-new\\nConnectTimeout 10\\nServerAliveInterval 15\\n' > .ssh/config
    echo '${site.server('node-1').address} node-1 ${SITE}' >> /etc/hosts
    echo '${site.server('node-2').address} node-2' >> /etc/hosts
    cat > site.pem`,
    certificate,
  )
  const key = await on('workstation', 'cat .ssh/id_ed25519.pub')
  for (const name of NODES) {
    await on(
      name,
      `set -e
      apt-get install -y --no-install-recommends openssh-server
      mkdir -p .ssh; echo '${key}' > .ssh/authorized_keys
      useradd --uid 2002 --create-home --shell /bin/bash bob
      touch /home/.atelier-homes
      cat >> /etc/atelier/atelier.toml
      systemctl restart atelier-launcher atelier`,
      SETTINGS,
    )
    // The doctor opens sessions at the address of the site.
    await on(name, 'cat >> /etc/ssl/certs/ca-certificates.crt', certificate)
  }
  const ada = await site.ada()
  const token = await on(
    'node-1',
    'atelier token create --user ada --name ssh --scope ssh --scope read --scope sessions',
  )
  await on('workstation', `atelier login https://${SITE} --ca site.pem --with-token`, token)

  /** The names of the servers, in the order of their reboots. */
  const reboots: string[] = []
  /** The servers without power. */
  const off = new Set<string>()
  const stop = new AbortController()
  const firmware = NODES.map((name) => bootAgain(site.server(name), { reboots, off }, stop.signal))
  t.teardown(async () => {
    stop.abort()
    await Promise.all(firmware)
  })
  return {
    ada,
    on,
    homes,
    reboots,
    address: site.server('node-1').address,
    /** Runs the loop of the manual. */
    patch: () => site.follow('nodes.md', { section: 'Reboot servers', folder: '/root' }),
    /** Cuts the power of a server. Returns the function that switches it on again. */
    async cutPower(name: string) {
      off.add(name)
      await site.server(name).kill()
      return async () => {
        await site.server(name).boot()
        off.delete(name)
      }
    },
    /** Reboots a server without a word to Atelier. */
    async reboot(name: string) {
      const before = reboots.length
      await site.server(name).run('systemctl reboot')
      await until(() => reboots.length > before)
    },
  }
}

/** Does the part of a server's firmware: a container that reboots only exits. */
async function bootAgain(
  host: DebianHost,
  { reboots, off }: { reboots: string[]; off: ReadonlySet<string> },
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    if (!off.has(host.name) && !existsSync(host.root)) {
      await host.kill()
      reboots.push(host.name)
      await host.boot()
    }
    await delay(250)
  }
}
