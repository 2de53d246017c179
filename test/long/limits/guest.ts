import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import { guestKind } from '../../fixtures/guests/guest-kind.ts'
import { fetchKernel } from '../../fixtures/guests/qemu.ts'
import { startGuest } from '../../fixtures/guests/start-guest.ts'
import { commandOn } from '../../fixtures/network/network.ts'
import { until } from '../../fixtures/until.ts'
import { type debian13, type Run, strictRun } from './server.ts'

/**
 * Shuts a container down, and boots its files at the same address in a guest, whose kernel gives cgroup v2 its
 * controllers. Programs there are about 20 times slower, so the container does all that it can.
 */
export async function bootAsGuest(
  t: Test,
  server: Awaited<ReturnType<typeof debian13>>,
): Promise<Run> {
  const { host, place, disk } = server
  const folder = dirname(disk)
  const key = join(folder, 'key')
  await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key])
  await server.run(
    `set -e
    systemctl stop atelier.socket atelier atelier-launcher atelier-sessions 'postgresql*'
    mkdir -p /root/.ssh; cat > /root/.ssh/authorized_keys
    echo '/dev/root / ext4 defaults 0 0' > /etc/fstab
    printf '[Match]\\nName=vec0\\n[Network]\\nAddress=${host.address}/24\\n' > /etc/systemd/network/guest.network
    systemctl enable systemd-networkd
    systemctl mask getty@.service console-getty.service systemd-networkd-wait-online.service apt-daily.timer apt-daily-upgrade.timer
    mount --bind / /mnt`,
    readFileSync(`${key}.pub`, 'utf8'),
  )
  await execa('mkfs.ext4', ['-q', '-d', join(host.root, 'mnt'), disk, '3G'])
  await host.kill()

  const [nsenter = '', ...inside] = commandOn(place, [])
  const connect = `ip address flush dev eth0; ip tuntap add tap0 mode tap; ip link add bridge0 type bridge
    for link in eth0 tap0; do ip link set $link master bridge0 up; done; ip link set bridge0 up`
  await execa(nsenter, [...inside, 'sh', '-ec', connect])
  place.plug()
  const guest = await startGuest(t, { disk, root: 'disk', directory: folder, host: place })
  for (const output of [guest.stdout, guest.stderr]) output.resume()

  const options = [
    'BatchMode=yes',
    'LogLevel=ERROR',
    'StrictHostKeyChecking=no',
    'UserKnownHostsFile=/dev/null',
    // Each login takes seconds.
    'ControlMaster=auto',
    'ControlPersist=60',
    `ControlPath=${folder}/ssh`,
  ].flatMap((option) => ['-o', option])
  const ssh = async (command: string, { input = '' } = {}) => {
    const words = ['-F', 'none', '-i', key, ...options, `root@${host.address}`, command]
    const { exitCode = 255, stdout, stderr } = await execa('ssh', words, { input, reject: false })
    return { code: exitCode, stdout, stderr }
  }
  await until(async () => (await ssh('true')).code === 0)
  await until(async () => (await ssh('systemctl is-active atelier')).code === 0)
  return strictRun({ run: ssh })
}

/** Loads a module of the guest's kernel, which the guest's own disk does not have. */
export async function loadModule(run: Run, name: string): Promise<void> {
  const kernel = guestKind() === 'qemu' ? await fetchKernel() : '/usr/lib/uml'
  const { stdout: file } = await execa('find', [
    `${kernel}/`,
    '-name',
    `${name}.ko*`,
    '-print',
    '-quit',
  ])
  const copy = `/run/${basename(file)}`
  await run(`base64 -d >${copy} && insmod ${copy}`, readFileSync(file, 'base64'))
}
