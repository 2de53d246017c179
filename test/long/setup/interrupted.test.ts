// Sets up Debian 13 with certbot and Debian's pebble, kills setup after each command, and rebuilds that server from its backup.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { type DebianHost, debianHost } from '../../fixtures/hosts/debian-host.ts'
import { signedIn, SITE } from '../../fixtures/hosts/installation.ts'
import { network } from '../../fixtures/network/network.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { strictRun } from '../limits/server.ts'
import { SYSTEMS } from '../systems/places.ts'
import { PACKAGES } from './packages.ts'

const PASSWORD = 'a password: with $igns'
const AUTHORITY = '/usr/local/share/ca-certificates/pebble.crt'
const COMMANDS =
  'atelier certbot chpasswd env gpasswd groupadd install ln nginx runuser sh systemctl useradd'
const PEBBLE = `set -e
apt-get install -y pebble
cd /srv
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout key.pem -out api.crt
cat > pebble.json <<END
{ "pebble": { "listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
  "certificate": "/srv/api.crt", "privateKey": "/srv/key.pem", "httpPort": 80, "tlsPort": 443 } }
END
systemd-run --unit=pebble -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0 pebble -config /srv/pebble.json
curl --silent --retry 30 --retry-connrefused --cacert api.crt --output ${AUTHORITY} https://localhost:15000/roots/0
cp api.crt /usr/local/share/ca-certificates/
update-ca-certificates`

const deb = await builtPackage(await dataDirectory(t))
const transfer = await dataDirectory(t)
const places = network(t, 2).hosts

async function freshServer(name: string, index: number): Promise<DebianHost> {
  const place = places[index]
  if (place === undefined) throw new Error('The network has no such host.')
  const host = await debianHost(t, {
    name,
    host: place,
    release: 'trixie',
    atHand: PACKAGES,
    managesNetwork: true,
    shown: {
      '/root/atelier.deb': deb,
      '/srv/wheels': join(SYSTEMS, 'wheels'),
      '/srv/kill-caller.sh': join(import.meta.dirname, 'kill-caller.sh'),
    },
    shared: { '/srv/transfer': transfer },
  })
  await strictRun(host)(
    `set -e
    echo ${host.address} ${SITE} >> /etc/hosts
    printf '[global]\\nno-index = true\\nfind-links = /srv/wheels\\n' > /etc/pip.conf
    cat > /root/password
    apt-get install -y /root/atelier.deb`,
    `${PASSWORD}\n`,
  )
  return host
}

const first = await freshServer('first', 0)
const onFirst = strictRun(first)
const setup = `atelier setup --site ${SITE} --admin ada --admin-password-file /root/password --ides jupyterlab \
--certificate certbot --acme-server https://localhost:14000/dir \
--cluster --network ${first.address}/24 --site-file /root/site.atelier`

await t.test('setup continues after it was killed with dpkg, and after each command', async (t) => {
  await onFirst(PEBBLE)
  await onFirst(`systemd-run --unit=setup ${setup}`)
  await until(() =>
    readFileSync(`${first.root}/var/log/dpkg.log`, 'utf8').includes('unpacked nginx'),
  )
  await onFirst(
    'systemctl kill -s KILL setup; while systemctl -q is-active setup; do sleep 1; done',
  )
  t.not((await first.run('dpkg --audit')).stdout, '', 'packages are half installed')

  await onFirst(
    `mkdir /srv/bin; for name in ${COMMANDS}; do ln -s ../kill-caller.sh /srv/bin/$name; done`,
  )
  let ended = ''
  do ended = (await first.run(`PATH=/srv/bin:$PATH /usr/bin/${setup} 2>&1; echo "exit $?"`)).stdout
  while (ended.endsWith('exit 137\n'))
  t.match(ended, /Sign in as ada.*\nexit 0\n$/)
  const kills = await onFirst('cat /root/kills')
  t.comment(kills)
  t.strictSame(
    [...new Set(kills.match(/^[\w-]+/gm))].join(' '),
    'packages authority database configuration admin-account admin-group open-database certificate nginx ides reserves database-restart services first-server backups recent-backups new-backup doctor',
  )
  t.match(await onFirst(setup), /^Setup has nothing to change/)
})

await t.test(
  'a cell runs behind the certificate of the authority, which certbot renews',
  async (t) => {
    const ada = await signedIn(first, AUTHORITY, PASSWORD)
    const session = await ada.start('jupyterlab')
    const kernel = await startKernel(ada, session.url)
    t.equal(await kernel.run('open("thesis", "w").write("42"); print(6 * 7)'), '42\n')
    await ada.request('DELETE', `/api/v1/sessions/${session.id}`)

    const serial = `openssl s_client -connect ${SITE}:443 < /dev/null 2> /dev/null | openssl x509 -noout -serial`
    const before = await onFirst(serial)
    await onFirst('certbot renew --force-renewal --no-random-sleep-on-renew')
    await until(async () => (await onFirst(serial)) !== before)
    t.equal(await onFirst('systemctl is-enabled certbot.timer'), 'enabled')
  },
)

await t.test('a fresh server replaces the lost one, from its daily backup', async (t) => {
  const token = await onFirst('atelier token create --user ada --name laptop --scope read')
  await onFirst(`set -e
    printf '[site]\\nname = "Lab"\\n' >> /etc/atelier/atelier.toml
    systemctl start atelier-backup.service
    cp "$(ls /var/backups/atelier/* | tail -n 1)" /srv/transfer/backup.gz
    cp -L /etc/letsencrypt/live/${SITE}/*.pem ${AUTHORITY} /srv/transfer/
    cp -a /home /srv/transfer/
    atelier ide pack /srv/transfer/ides.tar jupyterlab`)
  await first.kill()

  const spare = await freshServer('spare', 1)
  const onSpare = strictRun(spare)
  const output = await onSpare(`set -e
    cd /srv/transfer
    cp -a home/. /home
    cp pebble.crt ${AUTHORITY} && update-ca-certificates
    apt-get install -y python3-venv
    atelier setup --restore backup.gz --ides-file ides.tar \
      --certificate-file fullchain.pem --key-file privkey.pem`)
  t.comment(output.slice(output.indexOf('[2/')))
  t.match(await onSpare('cat /etc/atelier/atelier.toml'), 'name = "Lab"')
  const sessions = `curl --silent --header @- https://${SITE}/api/v1/sessions`
  t.match(
    await onSpare(sessions, `Authorization: Bearer ${token}`),
    '"items"',
    'the old token works',
  )
  const ada = await signedIn(spare, AUTHORITY, PASSWORD)
  const session = await ada.start('jupyterlab')
  t.equal(session.node, 'first')
  t.equal(await (await startKernel(ada, session.url)).run('print(open("thesis").read())'), '42\n')
})
