// Follows the first hour on Debian 12, and then turns that server into a cluster of three while a kernel runs.
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { installation, SITE } from '../../fixtures/hosts/installation.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { type Kernel, openKernel, startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { strictRun } from '../limits/server.ts'
import { PACKAGES } from './packages.ts'

const FOLDER = '/srv/first'
const FIRST_HOUR = 'install-one-server.md'
const CLUSTER = 'install-without-load-balancer.md'
const FLAGS = `--site ${SITE} --admin ada --certificate self-signed`
const JOIN = `atelier setup --join ${FOLDER}/site.atelier`
/** Each file of the places that setup writes to, with its time. */
const STATE = `find /etc /home /var/backups /var/lib/atelier/*.json /var/lib/dpkg/status -printf '%p %T@\\n' 2>&1 | sort | cksum
systemctl show -P MainPID atelier atelier-launcher nginx`

const homes = await dataDirectory(t)
chmodSync(homes, 0o755)
const site = await installation(t, {
  names: ['node-1', 'node-2', 'node-3'],
  site: { server: 'node-1', certificate: '/etc/ssl/certs/atelier.pem' },
  packages: {
    [FOLDER]: await builtPackage(await dataDirectory(t)),
    '/srv/tests': join(import.meta.dirname, 'type-answers.py'),
  },
  transcript: 'setup-three-nodes.txt',
  atHand: PACKAGES,
  shared: { '/home': homes },
})
const [first, second, third] = [site.server('node-1'), site.server('node-2'), site.server('node-3')]
const [onFirst, onSecond] = [strictRun(first), strictRun(second)]
/** The hosts are in this network, and the test is not. */
const network = first.address.replace(/\d+$/, '0/29')
const ownAddress = first.address.replace(/\d+$/, '254')
for (const host of [first, second, third])
  await host.run(`echo ${first.address} ${SITE} >> /etc/hosts`)
const firstHour = (section: string) =>
  site.follow(FIRST_HOUR, { section, folder: FOLDER, aliases: { server: 'node-1' } })
const copySiteFile = (to: typeof first) =>
  strictRun(to)(
    `cat > ${FOLDER}/site.atelier`,
    readFileSync(`${first.root}${FOLDER}/site.atelier`, 'utf8'),
  )
let ada: ApiUser
let kernel: Kernel
let url = ''

await t.test('a dry run and a conflict change nothing', async (t) => {
  await firstHour('1. Install the package')
  const before = await onFirst(STATE)
  t.match(await onFirst(`atelier setup ${FLAGS} --dry-run`), /CREATE ROLE.*a dry run/s)
  await onFirst('systemd-run --unit=web python3 -m http.server --bind 127.0.0.1 443')
  await until(() => onFirst('ss -Htl sport = :443'))
  const { code, stderr } = await first.run(
    `echo x | atelier setup ${FLAGS} --admin-password-file /dev/stdin`,
  )
  t.equal(code, 1)
  t.match(stderr, 'Port 443 is used by python3')
  await onFirst('systemctl stop web')
  t.equal(await onFirst(STATE), before)
})

await t.test('typed answers lead to a running cell, also under a strict umask', async (t) => {
  const typed = `' https://Workbench.Example.com/ ' '' Ada 'Self Signed' ${site.password} ${site.password}`
  const output = await onFirst(`umask 077; python3 /srv/tests/type-answers.py ${typed}`)
  t.comment(output)
  t.match(output, new RegExp(`Atelier is at https://${SITE}\\s+Sign in as ada,`))
  t.match(output, `opens with a WebSocket at https://${SITE}`)
  t.notMatch(output, site.password)
  await firstHour('4. Check the limits and the backup')
  ada = await site.ada()
  ;({ url } = await ada.start('jupyterlab'))
  kernel = await startKernel(ada, url)
  t.equal(await kernel.run('a = 6; print(a * 7)'), '42\n')
})

await t.test(
  'the result has its reserves and backup, and the nginx of the steps by hand',
  async (t) => {
    t.equal(await onFirst('systemctl show -P CPUWeight atelier.slice'), '20')
    t.match(await onFirst('systemctl show -P MemoryMax atelier-sessions.slice'), /^\d+$/)
    t.equal(await onFirst('systemctl show -P MemoryMin system.slice'), `${2 ** 30}`)
    t.equal(await onFirst('systemctl is-active atelier-backup.timer'), 'active')
    t.equal(await onFirst('stat -c %a /home/ada'), '700')
    t.match(await onFirst('stat -c %a /var/backups/atelier /var/backups/atelier/*'), /^700\n600$/)
    const nginx = 'nginx -T 2> /dev/null | cksum'
    const before = await onFirst(nginx)
    await onFirst('cp -a /etc/ssl /root/ssl')
    for (const section of ['1. What you fill in', '6. TLS'])
      await site.follow('install-by-hand.md', {
        section,
        folder: FOLDER,
        aliases: { server: 'node-1' },
      })
    t.equal(await onFirst(nginx), before)
    await onFirst('cp -a /root/ssl/. /etc/ssl && systemctl restart nginx')
  },
)

await t.test('a second run changes nothing, and fails on a broken server', async (t) => {
  await onFirst('systemctl stop nginx')
  t.match(await first.run('atelier setup'), { code: 1, stderr: /systemctl start nginx/ })
  await onFirst('systemctl start nginx')
  const before = await onFirst(STATE)
  t.match(await onFirst(`atelier setup ${FLAGS}`), /^Setup has nothing to change/)
  t.equal(await onFirst(STATE), before)
})

await t.test('the server becomes a cluster, and keeps its settings and its kernel', async (t) => {
  await onFirst(`printf '# Ours\\n[site]\\nname = "Lab"\\n' >> /etc/atelier/atelier.toml`)
  await onFirst(`atelier setup --cluster --network ${first.address}/16`)
  const values = { NETWORK: network }
  await site.follow(CLUSTER, { section: '1. The first server', folder: FOLDER, values })
  t.match(await onFirst('cat /etc/atelier/atelier.toml'), '# Ours\n[site]\nname = "Lab"')
  ada = await site.ada()
  kernel = openKernel(ada, url, kernel.id)
  t.equal(await kernel.run('print(a)'), '6\n')
  const rules =
    "select address || '/' || netmask from pg_hba_file_rules where 'atelier' = any (database)"
  t.equal(
    await onFirst(`cd / && runuser -u postgres -- psql -XAtc "${rules}"`),
    network.replace('29', '255.255.255.248'),
  )
  const health = `http://${first.address}:8787/health`
  t.match(await onSecond(`curl --silent ${health}`), '"ok"')
  await t.rejects(fetch(health, { signal: AbortSignal.timeout(3000) }), 'closed to other networks')
})

await t.test('a node with other homes, uids or time does not join', async (t) => {
  await copySiteFile(second)
  await onSecond(`apt-get install -y faketime ${FOLDER}/*.deb && useradd --uid 1234 ada`)
  const withoutHomes = 'unshare --mount sh -c \'mount -t tmpfs none /home && $0 "$@"\''
  const { code, stderr } = await second.run(`${withoutHomes} faketime -f +60s ${JOIN}`)
  t.equal(code, 1)
  t.match(
    stderr,
    /does not see \/home\/.atelier-homes.* s ahead of.*ada has 1000 .* but 1234 here/s,
  )
  await onSecond('userdel ada')

  const copied =
    'cp -a /home /root/copy && unshare --mount sh -c \'mount --bind /root/copy /home && $0 "$@"\''
  const copy = await second.run(`${copied} ${JOIN}`)
  t.equal(copy.code, 1)
  t.match(copy.stdout, '/home/ada is a different directory on node-1')
  t.equal((await second.run('systemctl is-active atelier')).stdout, 'inactive\n')
})

await t.test('two nodes join, and the loss of one ends only its own sessions', async (t) => {
  await copySiteFile(third)
  const section = '2. Each further server'
  await site.follow(CLUSTER, { section, folder: FOLDER })
  await site.follow(CLUSTER, { section, folder: FOLDER, aliases: { 'node-2': 'node-3' } })
  const sessions = [await ada.start('jupyterlab'), await ada.start('jupyterlab')]
  t.strictSame(sessions.map(({ node }) => node).toSorted(), ['node-2', 'node-3'])
  const [kept, lost] = sessions.toSorted((a, b) => `${a.node}`.localeCompare(`${b.node}`))
  const other = await startKernel(ada, `${kept?.url}`)
  t.equal(await other.run('b = 7; print(b)'), '7\n')
  await third.kill()
  await ada.untilState(`${lost?.id}`, 'Lost')
  t.equal(await kernel.run('print(a)'), '6\n')
  t.equal(await other.run('print(b)'), '7\n')
})

await t.test('a new site file brings a load balancer to a node', async (t) => {
  await onFirst(`atelier setup --balancer ${ownAddress} --site-file ${FOLDER}/site.atelier`)
  await copySiteFile(second)
  t.match(await onSecond(JOIN), 'Add port 8787 of this server to your load balancer')
  await onSecond('chpasswd', `ada:${site.password}\n`)
  const direct = await signInByPassword(`http://${second.address}:8787`, {
    name: 'ada',
    password: site.password,
  })
  t.equal(await openKernel(direct, url, kernel.id).run('print(a)'), '6\n')
})
