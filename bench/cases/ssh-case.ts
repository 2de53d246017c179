import { execFile } from 'node:child_process'
import { chownSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { jobAccount } from '../job-start/job-account.ts'
import { median } from '../report/statistics.ts'
import { startWholeAtelier } from '../session-start/started-atelier.ts'
import { freePort, type Workplace } from '../workplace.ts'
import type { BenchCase } from './bench-case.ts'

const MIB = 512

type Shell = (line: string) => Promise<string>

/** What each round times. `ssh` is the command up to and including the host. */
const WORK = {
  connect: (ssh: string) => `${ssh} true`,
  upload: (ssh: string) => `[ $(head -c ${MIB}M /dev/zero | ${ssh} wc -c) = ${MIB << 20} ]`,
  download: (ssh: string) => `[ $(${ssh} head -c ${MIB}M /dev/zero | wc -c) = ${MIB << 20} ]`,
}

/** Compares SSH into a session with a plain sshd on loopback, in turns. */
export const sshCase: BenchCase = {
  name: 'ssh',
  async run({ workplace, effort, say }) {
    say('starting a whole Atelier and a plain sshd')
    const home = workplace.folder('laptop')
    const options = { cwd: home, env: { PATH: process.env['PATH'], HOME: home } }
    const shell: Shell = async (line) =>
      (await promisify(execFile)('bash', ['-c', line], options)).stdout
    const atelier = await startWholeAtelier(workplace)
    const { user } = atelier
    await user.start('ssh', 'Active', { name: 'bench' })
    const wanted = { name: 'bench', scopes: ['read', 'ssh'], expiresInDays: 1 }
    const { body } = await user.request<{ token: string }>('POST', '/api/v1/tokens', wanted)
    writeFileSync(join(home, 'token'), body.token, { mode: 0o600 })
    writeFileSync(join(home, 'atelier.js'), await (await user.fetch('/api/v1/client')).text())
    await shell(
      `node atelier.js login ${user.address} --with-token <token && node atelier.js ssh-config`,
    )
    const plain = await startPlainSshd(workplace, shell)
    const ways = {
      atelier: 'ssh -F .ssh/config bench.atelier',
      plain: `ssh ${plain}`,
      sameCipher: `ssh -c aes128-gcm@openssh.com ${plain}`,
    }
    const seconds = new Map<string, number[]>()
    // The first round warms up.
    for (let round = 0; round <= effort.shortRounds; round++) {
      say(`round ${round}`)
      for (const [work, lineWith] of Object.entries(WORK)) {
        for (const [way, ssh] of Object.entries(ways)) {
          const began = performance.now()
          await shell(lineWith(ssh))
          const key = `${work} ${way}`
          seconds.set(
            key,
            round === 0 ? [] : [...(seconds.get(key) ?? []), (performance.now() - began) / 1000],
          )
        }
      }
    }
    await atelier.stop()
    const of = (key: string) => seconds.get(key) ?? []
    const ratio = (name: string, one: string, other: string) => ({
      name,
      value: median(of(one).map((each, round) => each / (of(other)[round] ?? NaN))),
      unit: 'x',
    })
    const figures = [
      ratio('time to connect compared with sshd', 'connect atelier', 'connect plain'),
      { name: 'time to connect', value: median(of('connect atelier')) * 1000, unit: 'ms' },
      ...['upload', 'download'].flatMap((work) => [
        ratio(`${work} compared with sshd`, `${work} plain`, `${work} atelier`),
        ratio("  with Atelier's cipher on both", `${work} sameCipher`, `${work} atelier`),
        { name: work, value: MIB / median(of(`${work} atelier`)), unit: 'MiB/s' },
      ]),
    ]
    return {
      benchmark: 'ssh',
      title: 'ssh: a session and a plain sshd',
      unit: 'rounds',
      series: [],
      figures,
    }
  },
}

/** Starts sshd with OpenSSH's defaults as the account of sessions. Returns the arguments of ssh that reach it. */
async function startPlainSshd(workplace: Workplace, shell: Shell): Promise<string> {
  const { name, uid, gid, become } = await jobAccount()
  const folder = workplace.folder('sshd')
  await shell(`for key in host user; do ssh-keygen -q -t ed25519 -N '' -f ${folder}/$key; done`)
  chownSync(join(folder, 'host'), uid, gid)
  const port = await freePort()
  const settings = [
    `ListenAddress=127.0.0.1:${port}`,
    `AuthorizedKeysFile=${folder}/user.pub`,
    'StrictModes=no',
    'PidFile=none',
  ]
  workplace.processes.start([
    'setpriv',
    ...(become ? [`--reuid=${uid}`, `--regid=${gid}`, '--init-groups'] : []),
    ...`/usr/sbin/sshd -D -f /dev/null -h ${folder}/host`.split(' '),
    ...settings.map((setting) => `-o${setting}`),
  ])
  const args = `-F /dev/null -i ${folder}/user -p ${port} -o UserKnownHostsFile=${folder}/known ${name}@127.0.0.1`
  await shell(`ssh -o ConnectionAttempts=10 -o StrictHostKeyChecking=accept-new ${args} true`)
  return args
}
