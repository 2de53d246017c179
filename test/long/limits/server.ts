import { join } from 'node:path'
import type { Test } from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { debianHost, type DebianHost } from '../../fixtures/hosts/debian-host.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { jobNow, submit } from '../../fixtures/jobs/jobs.ts'
import { network } from '../../fixtures/network/network.ts'
import { until } from '../../fixtures/until.ts'
import { isFinalJob } from '../../../src/jobs/workbench-job.ts'
import { PACKAGES } from './packages.ts'

/** The cgroup of the unit for all sessions and jobs. */
export const UNIT = '/sys/fs/cgroup/atelier.slice/atelier-sessions.slice/atelier-sessions.service'

/** Runs a shell command as root that must succeed, and returns its output. */
export type Run = (command: string, input?: string) => Promise<string>

/** Boots a container with Debian 13, installs the built package with these settings, and starts Atelier on port 80. */
export async function debian13(
  t: Test,
  options: { users: readonly string[]; settings: string; shown?: Record<string, string> },
) {
  const [place] = network(t, 1).hosts
  if (place === undefined) throw new Error('there is no network')
  const folder = await dataDirectory(t)
  const shown = { '/root/atelier.deb': await builtPackage(folder), ...options.shown }
  const host = await debianHost(t, {
    name: 'workbench',
    host: place,
    release: 'trixie',
    installed: PACKAGES,
    shown,
  })
  const run = strictRun(host)
  await run(
    `set -e
    dpkg --force-unsafe-io --install /root/atelier.deb
    cd / && runuser -u postgres -- createuser atelier && runuser -u postgres -- createdb -O atelier atelier
    for user in ${options.users.join(' ')}; do useradd -m -s /bin/bash $user; echo $user:$user | chpasswd; done
    cat > /etc/atelier/atelier.toml
    mkdir /etc/systemd/system/atelier.socket.d
    printf '[Socket]\\nListenStream=\\nListenStream=0.0.0.0:80\\n' > /etc/systemd/system/atelier.socket.d/port.conf
    systemctl daemon-reload
    systemctl enable --now atelier-launcher.service atelier.socket atelier.service`,
    `server.host = "0.0.0.0"
server.port = 80
database.url = "postgres:///atelier?host=/run/postgresql"
auth.method = "pam"
launcher.private_ports = "apps"
${options.settings}`,
  )
  const signIn = (name: string) =>
    signInByPassword(`http://${host.address}`, { name, password: name })
  return { host, place, run, signIn, disk: join(folder, 'disk') }
}

/** Returns a `Run` for a host. */
export function strictRun(host: Pick<DebianHost, 'run'>): Run {
  return async (command, input = '') => {
    const { code, stdout, stderr } = await host.run(command, { input })
    if (code !== 0) throw new Error(`${command}: ${code} ${stdout} ${stderr}`)
    return stdout.trim()
  }
}

let scripts = 0

/** Submits a shell script as a job. `more` has further fields of the request. */
export async function startScript(run: Run, user: ApiUser, text: string, more: object = {}) {
  const script = `/srv/job-${++scripts}.sh`
  await run(`cat > ${script}`, `#!/bin/bash\n${text}\n`)
  const { id } = await submit(user, { script, ...more })
  return {
    id,
    /** Waits for the end of the job, and returns the job with its output. */
    async ended() {
      const job = await until(async () => {
        const now = await jobNow(user, id).catch(() => undefined)
        return now && isFinalJob(now.state) && now
      })
      const response = await user.fetch(`/api/v1/jobs/${id}/output`)
      return { ...job, output: await response.text() }
    },
  }
}

/** Runs a shell script as a job, and returns the ended job with its output. */
export async function runScript(run: Run, user: ApiUser, text: string, more: object = {}) {
  return (await startScript(run, user, text, more)).ended()
}
