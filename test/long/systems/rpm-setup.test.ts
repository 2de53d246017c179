// Runs the setup of the RPM on a Debian with stand-ins for dnf and update-ca-trust, and with Red Hat's folders of nginx.
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { installation, SITE } from '../../fixtures/hosts/installation.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { strictRun } from '../limits/server.ts'
import { PACKAGES } from '../setup/packages.ts'

const LIKE_RED_HAT = `set -e
apt-get install -y postgresql rpm
runuser -u postgres -- psql -qc "create role site login password 'secret'" -c "create database work owner site encoding 'UTF8' template template0"
echo postgres://site:secret@127.0.0.1/work > /root/database-url
ln -sf bash /bin/sh
printf 'auth include common-auth\\naccount include common-account\\nsession include common-session\\n' > /etc/pam.d/password-auth
mv /usr/bin/apt-get /usr/bin/debian-apt-get
cat > /usr/bin/dnf <<'END'
#!/bin/sh -e
test "$1 $2" = 'install -y'
debian-apt-get "$@"
systemctl disable --now nginx
rm -r /etc/nginx/sites-available /etc/nginx/sites-enabled /etc/nginx/snippets
END
cat > /usr/bin/update-ca-trust <<'END'
#!/bin/sh
cat /etc/pki/ca-trust/source/anchors/* >> /etc/ssl/certs/ca-certificates.crt
END
chmod 755 /usr/bin/dnf /usr/bin/update-ca-trust
rpm --upgrade --nodeps /srv/rpm/current.rpm`

const site = await installation(t, {
  names: ['server'],
  site: { server: 'server', certificate: '/etc/ssl/certs/atelier.pem' },
  packages: {
    '/srv/rpm': fileURLToPath(new URL('../../../.tap/rpm/current.rpm', import.meta.url)),
  },
  transcript: 'rpm-setup.txt',
  atHand: PACKAGES,
})
const inside = strictRun(site.server('server'))

t.test('setup leads to a running cell, with a given database and without DNS', async (t) => {
  t.match(await inside(LIKE_RED_HAT), 'run: atelier setup')
  const output = await inside(
    `cat > password && atelier setup --site ${SITE} --admin ada --admin-password-file password \
      --certificate self-signed --database-url-file database-url`,
    site.password,
  )
  t.match(output, /\$ dnf install -y .*Wrote \/etc\/nginx\/conf.d\/atelier.conf.*has no address/s)
  const ada = await site.ada()
  const kernel = await startKernel(ada, (await ada.start('jupyterlab')).url)
  t.equal(await kernel.run('print(6 * 7)'), '42\n')
})
