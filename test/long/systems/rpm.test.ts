// Runs the RPM with rpm and systemd on a Debian that has what differs most on Red Hat: bash as /bin/sh, and password-auth.
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { builtVersion } from '../../fixtures/hosts/built-package.ts'
import { debianHost } from '../../fixtures/hosts/debian-host.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { network } from '../../fixtures/network/network.ts'
import { openKernel, startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { RPM_HOST, SYSTEMS } from './places.ts'

const NODE = '/usr/lib/atelier/node/bin/node'
const UNITS = 'atelier-launcher.service atelier.socket atelier.service'
/** rpm does not know the packages that dpkg has installed. */
const INSTALL = 'rpm --upgrade --nodeps'
const LIKE_RED_HAT = `set -e
ln -sf bash /bin/sh
cat > /etc/pam.d/password-auth <<END
auth      required    pam_env.so
auth      sufficient  pam_unix.so
auth      required    pam_deny.so
account   required    pam_unix.so
session   optional    pam_keyinit.so revoke
session   required    pam_limits.so
-session  optional    pam_systemd.so
session   required    pam_unix.so
END
useradd --create-home --shell /bin/bash ada
echo ada:secret | chpasswd
runuser -u postgres -- psql -qc "create role atelier login password 'secret'" -c 'create database atelier owner atelier'
echo 'auth required pam_deny.so' > /etc/pam.d/common-auth`

const [host] = network(t, 1).hosts
if (!host) throw new Error('the network has no host')
const server = await debianHost(t, {
  name: 'server',
  host,
  installed: RPM_HOST,
  shown: {
    '/srv/rpm': fileURLToPath(new URL('../../../.tap/rpm', import.meta.url)),
    [SYSTEMS]: SYSTEMS,
    [join(TEST_CACHE, 'ides')]: join(TEST_CACHE, 'ides'),
  },
})

/** Runs a command on the server and returns its output. Throws if the command fails. */
async function inside(command: string): Promise<string> {
  const { code, stdout, stderr } = await server.run(command)
  if (code !== 0) throw new Error(`${command}: ${code} ${stdout} ${stderr}`)
  return stdout.trim()
}
const address = `http://${server.address}:8787`
const untilReady = () =>
  until(async () => (await server.run(`curl -fs ${address}/ready`)).code === 0)
const signIn = (password = 'secret') => signInByPassword(address, { name: 'ada', password })
const mainPids = async () =>
  (await inside('systemctl show -P MainPID atelier.service atelier-launcher.service')).split(/\s+/)
let session: SessionResponse

await inside(LIKE_RED_HAT)

t.test(
  'a new installation has its account and folders, and waits for its configuration',
  async (t) => {
    t.match(await inside(`${INSTALL} /srv/rpm/older.rpm`), /waits for its configuration/)
    t.equal((await server.run(`systemctl is-active ${UNITS}`)).stdout, 'inactive\n'.repeat(3))
    await inside('id atelier && test -d /var/lib/atelier && atelier config check')
    t.equal(await inside('rpm --verify --nodeps atelier'), '')
  },
)

t.test('users sign in through password-auth, and compute in JupyterLab', async (t) => {
  await inside(`set -e
echo postgres://atelier:secret@127.0.0.1/atelier | install -g atelier -m 640 /dev/stdin /etc/atelier/database-url
cat >> /etc/atelier/atelier.toml <<END
server.host = "0.0.0.0"
database.url_file = "/etc/atelier/database-url"
auth.method = "pam"
launcher.private_ports = "apps"
END
mkdir /etc/systemd/system/atelier.socket.d
printf '[Socket]\\nListenStream=\\nListenStream=0.0.0.0:8787\\n' > /etc/systemd/system/atelier.socket.d/port.conf
systemctl daemon-reload
mkdir /var/lib/atelier/ides
ln -s ${TEST_CACHE}/ides/jupyter /var/lib/atelier/ides/
systemctl enable --now ${UNITS}`)
  await untilReady()
  await t.rejects(signIn('wrong'), /sign-in: 401/)
  const ada = await signIn()
  session = await ada.start('jupyterlab', 'Active')
  const kernel = await startKernel(ada, session.url)
  t.match(await kernel.run('import sys; print(sys.prefix)'), '/home/ada/.virtualenvs/python3')
})

t.test('an upgrade restarts node and Launcher, and keeps kernel and configuration', async (t) => {
  t.equal(await inside('atelier --version'), '0.0.1')
  const kernel = await startKernel(await signIn(), session.url)
  await kernel.run('answer = 42')
  const before = await mainPids()
  t.equal(await inside(`${INSTALL} /srv/rpm/current.rpm`), '')
  await untilReady()
  t.match(await inside(`curl -fs ${address}/api/v1/openapi.json`), `"version":"${builtVersion()}"`)
  t.strictSame(
    (await mainPids()).filter((pid) => before.includes(pid)),
    [],
  )
  t.equal(await inside(`systemctl is-enabled ${UNITS} | uniq`), 'enabled')
  await inside(
    'test ! -e /usr/lib/atelier/obsolete && grep -q database-url /etc/atelier/atelier.toml && rm /etc/atelier/atelier.toml.rpmnew',
  )
  const again = openKernel(await signIn(), session.url, kernel.id)
  t.match(await again.run('print(answer)'), '42')
})

t.test("node, Launcher, sign-in and jobs run on Red Hat's glibc and libstdc++", async (t) => {
  const glibc = `${SYSTEMS}/red-hat-9/x86_64-conda-linux-gnu/sysroot/lib64`
  // The libcrypt of Debian 12, which PAM loads, needs a newer glibc.
  await inside(`set -e
mkdir /opt/older && cp ${SYSTEMS}/bullseye/lib/*/libcrypt.so.1 /opt/older/
cp ${NODE} ${NODE}.new
patchelf --set-interpreter ${glibc}/ld-linux-x86-64.so.2 ${NODE}.new
patchelf --force-rpath --set-rpath '$ORIGIN':${glibc}:${SYSTEMS}/red-hat-9/lib:/opt/older:/lib/x86_64-linux-gnu ${NODE}.new
mv ${NODE}.new ${NODE}
systemctl restart atelier-launcher.service atelier.service`)
  await untilReady()
  t.equal(
    await inside(`${NODE} -p 'process.report.getReport().header.glibcVersionRuntime'`),
    '2.34',
  )
  for (const pid of await mainPids()) {
    const loaded = await inside(`cat /proc/${pid}/maps`)
    t.match(loaded, `${glibc}/libc`)
    t.match(loaded, 'libstdc++.so.6.0.29')
  }
  await t.resolves(signIn())
  await inside("echo 'print(6 * 7)' > /home/ada/answer.py")
  t.match(await inside('atelier job submit --user ada --follow /home/ada/answer.py'), /^42$/m)
})

t.test('a removal stops the services, and keeps sessions, secrets and data', async (t) => {
  t.match(await inside('rpm --erase atelier'), /Sessions and jobs keep running/)
  t.equal((await server.run(`systemctl is-active ${UNITS}`)).stdout, 'inactive\n'.repeat(3))
  t.equal(await inside("find /etc/systemd/system -type l -name 'atelier*'"), '')
  t.equal(await inside('ls /etc/atelier | xargs'), 'atelier.toml.rpmsave database-url')
  await inside('test ! -e /usr/lib/atelier -a ! -e /etc/pam.d/atelier')
  await inside(
    `${INSTALL} /srv/rpm/current.rpm && mv /etc/atelier/atelier.toml.rpmsave /etc/atelier/atelier.toml`,
  )
  await inside(`systemctl start ${UNITS}`)
  await untilReady()
  const ada = await signIn()
  const kernels = await until(async () => {
    const { status, body } = await ada.request<unknown[]>('GET', `${session.url}api/kernels`)
    return status === 200 && body
  })
  t.equal(kernels.length, 2)
})
