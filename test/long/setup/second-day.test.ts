// Takes three servers from the package through an edit, a new name, a domain for apps, the loss of the first server and an
// upgrade, while one kernel keeps its variables. Then undoes setup.
import { chmodSync, readFileSync } from 'node:fs'
import t from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import type { DebianHost } from '../../fixtures/hosts/debian-host.ts'
import { installation, signedIn, SITE } from '../../fixtures/hosts/installation.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { type Kernel, openKernel, startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { strictRun } from '../limits/server.ts'
import { PACKAGES } from './packages.ts'

const FOLDER = '/srv/first'
const CERTIFICATE = '/etc/ssl/certs/atelier.pem'
const CONFIG = '/etc/atelier/atelier.toml'
const APPS = 'apps.example.com'
const SITE_FILE = `${FOLDER}/site.atelier`
const CLUSTER = 'install-without-load-balancer.md'
/** Makes a later release whose configuration differs from that of this one. */
const NEXT_PACKAGE = `cd /root && dpkg-deb -R ${FOLDER}/*.deb next && echo '# changed' >> next/usr/lib/atelier/atelier.toml
sed -i 's/^Version: .*/Version: 9.9.9/' next/DEBIAN/control && dpkg-deb -Znone -b next /home/next.deb`
const APT = 'DEBIAN_FRONTEND=noninteractive apt-get install -y'

const homes = await dataDirectory(t)
chmodSync(homes, 0o755)
const site = await installation(t, {
  names: ['node-1', 'node-2', 'node-3'],
  site: { server: 'node-1', certificate: CERTIFICATE },
  packages: {
    [FOLDER]: await builtPackage(await dataDirectory(t)),
    '/srv/released': LAST_RELEASE.package,
  },
  transcript: 'setup-second-day.txt',
  atHand: PACKAGES,
  shared: { '/home': homes },
})
const hosts = ['node-1', 'node-2', 'node-3'].map((name) => site.server(name))
const [first, second, third] = hosts as [DebianHost, DebianHost, DebianHost]
const [onFirst, onSecond, onThird] = [strictRun(first), strictRun(second), strictRun(third)]
/** Only the first server resolves the site's name, because the doctor then takes half a minute longer. */
const pointNameTo = (host: DebianHost) =>
  strictRun(host)(`echo ${host.address} ${SITE} >> /etc/hosts`)
async function join(host: DebianHost): Promise<void> {
  await strictRun(host)(`cat > ${SITE_FILE}`, readFileSync(first.root + SITE_FILE, 'utf8'))
  await strictRun(host)(`atelier setup --join ${SITE_FILE} && rm ${SITE_FILE}`)
}
const untilReady = (host: DebianHost, count: number) =>
  until(
    async () =>
      (await host.run('atelier node list --user ada')).stdout.match(/ ready /g)?.length === count,
  )
const signInStatus = async (name: string, password: string) =>
  (await ada.request('POST', '/api/v1/sign-in/password', { user: name, password })).status
let ada: ApiUser
let kernel: Kernel
let url = ''
async function printVariable(at: DebianHost): Promise<string> {
  ada = await signedIn(at, CERTIFICATE, site.password)
  kernel = openKernel(ada, url, kernel.id)
  return kernel.run('print(a)')
}

await t.test('the last release makes a cluster, and is upgraded', async (t) => {
  await Promise.all(
    hosts.map((host) =>
      strictRun(host)(`! grep -r force-conf /etc/dpkg /etc/apt && ${APT} /srv/released/*.deb`),
    ),
  )
  const answers = `--site ${SITE} --admin ada --admin-password-file password --certificate self-signed --ides jupyterlab`
  await onFirst(
    `cat > password && atelier setup ${answers} --cluster --network ${first.address}/29 --site-file ${SITE_FILE}`,
    site.password,
  )
  await join(second)
  ada = await site.ada()
  ;({ url } = await ada.start('jupyterlab', 'Active', { node: 'node-2' }))
  kernel = await startKernel(ada, url)
  await kernel.run('a = "a week of work"')
  await onFirst(`printf '# Ours\\n[site]\\nname = "Lab"\\n' >> ${CONFIG}`)
  await onSecond(`printf '# Of node-2\\n[log]\\nlevel = "debug"\\n' >> ${CONFIG}`)
  await Promise.all(hosts.map((host) => strictRun(host)(`${APT} ${FOLDER}/*.deb`)))
  await untilReady(first, 2)
  t.equal(await printVariable(first), 'a week of work\n')
})

await t.test('the cluster changes over to TLS with one command on each node', async (t) => {
  t.match(await first.run('atelier setup'), { code: 1, stderr: /must first encrypt.*--site-file/ })
  t.match(await onFirst(`atelier setup --site-file ${SITE_FILE}`), 'until they have joined again')
  t.equal(await printVariable(first), 'a week of work\n', 'also meanwhile')
  await join(second)
  await join(third)
  await untilReady(first, 3)
  t.equal(await printVariable(first), 'a week of work\n')
})

await t.test("a new name and a domain for apps keep the administrator's lines", async (t) => {
  await onFirst('atelier setup --site old.example.com')
  await pointNameTo(first)
  const output = await onFirst(`atelier setup --site ${SITE} --app-domain '*.${APPS}'`)
  t.match(output, `opens with a WebSocket at https://${SITE}`)
  t.match(output, `atelier setup --follow ${first.address}`)
  t.match(await onFirst(`cat ${CONFIG}`), '# Ours\n[site]\nname = "Lab"')
  for (const run of [onSecond, onThird]) await run(`atelier setup --follow ${first.address}`)
  t.match(await onSecond(`cat ${CONFIG}`), new RegExp(`app_domain = "${APPS}".*# Of node-2`, 's'))
  const app = `no-app.${APPS}`
  t.match(
    await onThird(`curl -sS --resolve ${app}:443:${first.address} https://${app}/`),
    '<title>Atelier',
  )
  await onFirst('atelier doctor --only peers-alike peers-http certificate-peers')
  t.equal(await printVariable(first), 'a week of work\n')
})

await t.test('a new user gets one account on all nodes', async (t) => {
  await onFirst(
    'atelier user add bob && atelier user add cara && chpasswd',
    'bob:of-bob-1\ncara:of-cara-1\n',
  )
  t.equal(await onFirst('stat -c %a /home/bob'), '700')
  await until(
    async () => (await third.run('id -u bob')).stdout.trim() === (await onFirst('id -u bob')),
  )
  t.equal(await signInStatus('bob', 'of-bob-1'), 204)
  t.match(await first.run('atelier user add bob'), { code: 1, stderr: /exists already/ })
  t.match(await first.run('atelier user add root'), { code: 1, stderr: /another account/ })
})

await t.test('an account that one node lacks is named, and demotes no node', async (t) => {
  await onFirst(
    'useradd --create-home --key HOME_MODE=0700 --shell /bin/bash dan && chpasswd',
    'dan:of-dan-1\n',
  )
  await onFirst('for i in 1 2; do atelier session start jupyterlab --user dan --wait; done')
  t.match(await onThird('journalctl -u atelier'), 'dan has no account on the server node-3')
  t.match(
    await onFirst('atelier doctor --user ada --only peers-accounts'),
    /dan has the uid \d+ here, and is unknown/,
  )
  t.notMatch(await onFirst('atelier node list --user ada'), 'unhealthy')
})

await t.test('a capture of the network has no cookie, cell or statement', async (t) => {
  await onSecond(
    `${APT} tcpdump && systemd-run --unit=capture tcpdump -i any -U -Z root -w /root/capture not host 127.0.0.1`,
  )
  await until(async () => (await second.run('test -s /root/capture')).code === 0)
  await printVariable(first)
  t.equal(await kernel.run('print("of-a-" + "cell")'), 'of-a-cell\n')
  await onSecond('atelier backup /root && systemctl stop capture')
  const capture = readFileSync(`${second.root}/root/capture`, 'latin1')
  t.ok(capture.length > 50_000)
  t.equal(capture.match(/cookie|of-a-cell|week of work|select |atelier\.\w|GET \//gi), null)
})

await t.test('no request to a session fails while its node restarts', async (t) => {
  let isRestarting = true
  const restart = onSecond('systemctl restart atelier').finally(() => (isRestarting = false))
  const statuses = new Set<number>()
  await until(
    async () => statuses.add((await ada.fetch(`${url}api/status`)).status) && !isRestarting,
  )
  await restart
  t.strictSame([...statuses], [200])
})

await t.test('a certificate that nears its end is renewed', async (t) => {
  const tls = '/etc/atelier/cluster-tls'
  const age = `cd ${tls} && openssl x509 -in node.pem -x509toreq -key node.key -copy_extensions copy |
    openssl x509 -req -copy_extensions copy -CA authority.pem -CAkey authority.key -days 20 -out old.pem && mv old.pem node.pem`
  for (const run of [onFirst, onSecond]) await run(`${age} && systemctl start atelier-certificate`)
  const lasts = 'openssl x509 -checkend 25000000'
  await onFirst(
    `openssl s_client -starttls postgres -connect ${first.address}:5432 < /dev/null 2>&1 | ${lasts}`,
  )
  await onFirst(`openssl s_client -connect ${second.address}:8788 < /dev/null 2>&1 | ${lasts}`)
  t.equal(await printVariable(first), 'a week of work\n')
})

await t.test('another node replaces the lost first server', async (t) => {
  await onFirst('systemctl start atelier-first-server')
  await onSecond('systemctl start atelier-recent-backup')
  t.match(await second.run('atelier setup --promote'), { code: 1, stderr: /still answers/ })
  await onFirst('atelier user lock cara')
  await until(
    async () => (await second.run('grep -q cara /var/lib/atelier/locked-users/*')).code === 0,
  )
  await first.kill()
  await pointNameTo(second)
  // The promotion of node-3 begins first, and halts before it has a database.
  await onThird(`printf '#!/bin/sh\\ntouch /root/halts; until [ -e /root/go ]; do sleep 1; done; exec /usr/bin/apt-get "$@"' > /usr/local/bin/apt-get
    chmod +x /usr/local/bin/apt-get`)
  const rival = third.run('atelier setup --promote')
  await until(async () => (await third.run('test -e /root/halts')).code === 0)
  const lostAt = performance.now()
  const promotion = site.follow(CLUSTER, { section: 'Promote another node', folder: FOLDER })
  const printed = until(() => printVariable(second).catch(() => undefined))
  t.equal(await Promise.race([printed, promotion.then(() => printed)]), 'a week of work\n')
  await ada.start('jupyterlab')
  t.comment(`${Math.round((performance.now() - lostAt) / 1000)} s from the loss to a new session`)
  await promotion
  t.strictSame(
    [
      await signInStatus('bob', 'of-bob-1'),
      await signInStatus('dan', 'of-dan-1'),
      await signInStatus('cara', 'of-cara-1'),
    ],
    [204, 204, 403],
  )
  await until(async () =>
    /has not reached the database/.test(await onSecond('atelier node list --user ada')),
  )
  await onThird('touch /root/go')
  t.match(await rival, { code: 1, stdout: `--follow ${second.address}`, stderr: 'meanwhile' })
  await site.follow(CLUSTER, {
    section: 'Let the others follow',
    folder: FOLDER,
    values: { FIRST: second.address },
  })
  await untilReady(second, 2)
  t.equal(await onThird('id -u dan'), await onSecond('id -u dan'))
})

await t.test('the old server returns without a second database, and follows', async (t) => {
  await first.boot()
  await until(
    async () => (await first.run('systemctl is-enabled atelier-first-server.timer')).code !== 0,
  )
  t.equal(
    await onFirst('systemctl show -P ExecMainStartTimestampMonotonic atelier'),
    '0',
    'its node never ran',
  )
  t.match(
    await onFirst('cd / && runuser -u postgres -- psql -XAtl | grep ^atelier'),
    /^atelier_replaced_\d+\|[^\n]*$/,
  )
  t.match(await first.run('atelier setup'), { code: 1, stderr: `--follow ${second.address}` })
  await onFirst(`sed -i /${SITE}/d /etc/hosts && atelier setup --follow ${second.address}`)
  t.notMatch(await onFirst('nginx -T'), SITE, 'it accepts no old passwords')
  await untilReady(second, 3)
  await ada.start('jupyterlab', 'Active', { node: 'node-1' })
})

await t.test('an unattended upgrade asks no question', async (t) => {
  await onThird(NEXT_PACKAGE)
  for (const host of hosts) await strictRun(host)(`${APT} /home/next.deb`)
  await untilReady(second, 3)
  t.equal(await printVariable(second), 'a week of work\n')
})

await t.test('after a removal and a purge, setup brings the site back', async (t) => {
  t.match(await second.run('atelier setup --remove'), {
    code: 1,
    stderr: /depend on this first server: node-1, node-3/,
  })
  await Promise.all([onFirst, onThird].map((run) => run('atelier setup --remove')))
  await until(async () => (await second.run('atelier setup --remove --dry-run')).code === 0)
  t.match(
    await onSecond('atelier setup --remove'),
    'These stay: the homes, the accounts, the database',
  )
  t.equal(
    await onSecond(
      'find /etc/atelier /etc/nginx /etc/ssl /etc/systemd/system -path "*atelier*" ! -type d',
    ),
    '',
  )
  await onSecond(
    `cp -a /var/lib/atelier/ides /root/ && apt-get purge -y atelier && systemctl restart postgresql nginx && ${APT} ${FOLDER}/*.deb`,
  )
  const fresh = `atelier setup --site ${SITE} --admin ada --certificate self-signed`
  t.match(await second.run(fresh), {
    code: 1,
    stderr: /this:\n- The database atelier has the data[^\n]*\n$/,
  })
  await onSecond('mkdir -p /var/lib/atelier && cp -a /root/ides /var/lib/atelier/')
  t.match(
    await onSecond('atelier setup --restore "$(ls -d /var/backups/atelier/* | tail -n 1)"'),
    'The database had data',
  )
  ada = await signedIn(second, CERTIFICATE, site.password)
  t.equal(await signInStatus('cara', 'of-cara-1'), 403)
})
