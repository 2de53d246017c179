// Loads the shipped files, with their own ports, in the real nginx of three Debian releases. Each has its own network.
import { appendFile, cp, mkdir, readFile, writeFile } from 'node:fs/promises'
import { machine } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { upstreamFile } from '../../../src/gateway/nginx.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { SYSTEMS } from './places.ts'

const SHIPPED = fileURLToPath(new URL('../../../nginx', import.meta.url))
const INCLUDE = 'include snippets/atelier-listen.conf;'
/** What the sites of release 0.2.0 have in its place. */
const RELEASED = 'listen 443 ssl http2;\n  listen [::]:443 ssl http2;'
const HOSTS = ['atelier.example.org', 'a.apps.example.org']
const signed = authority(t).sign('site', 'DNS:atelier.example.org')

/** Returns the command that runs the nginx of another release with its own libraries. */
function unpacked(release: string, lib: string): string {
  const [own, usr] = [lib, 'usr/lib'].map((each) =>
    join(SYSTEMS, release, each, `${machine()}-linux-gnu`),
  )
  return `${own}/ld-linux-*.so.? --library-path ${own}:${usr} ${SYSTEMS}/${release}/usr/sbin/nginx`
}
const NGINX = {
  '1.18': unpacked('bullseye', 'lib'),
  '1.22': '/usr/sbin/nginx',
  '1.26': unpacked('trixie', 'usr/lib'),
}

/** nginx listens before it becomes a daemon. The pid namespace ends it with this script. */
const TRY = `set -e
ip link set lo up
mount -t tmpfs tmpfs /var/log
mkdir /var/log/nginx
nginx -v
nginx -c "$PWD/nginx.conf"
for host; do curl -sk -o /dev/null -w '%{http_version} %{http_code}\\n' --noproxy '*' --resolve "$host:443:127.0.0.1" "https://$host/"; done`

/** Installs sites as the manual says, and returns what nginx prints and how it answers. `released` get the lines of 0.2.0. */
async function serve(
  t: Test,
  version: keyof typeof NGINX,
  sites: string[],
  released: string[] = [],
) {
  const cwd = await dataDirectory(t)
  await mkdir(join(cwd, 'bin'))
  await writeFile(join(cwd, 'bin/nginx'), `#!/bin/sh\nexec ${NGINX[version]} "$@"\n`, {
    mode: 0o755,
  })
  const run = execa({ cwd, env: { PATH: `${cwd}/bin:/usr/sbin:/usr/bin:/sbin:/bin` } })
  await cp(join(SHIPPED, 'snippets'), join(cwd, 'snippets'), { recursive: true })
  await run`sh -c ${'sh "$0/listen.sh" > snippets/atelier-listen.conf'} ${SHIPPED}`
  const file = join(cwd, 'nginx.conf')
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
  await writeFile(
    file,
    `pid ${cwd}/pid; error_log stderr warn; events {} http { access_log off;
    ${temporary.map((name) => `${name}_temp_path ${cwd}/${name};`).join(' ')}
    server { listen 127.0.0.1:8787; return 204; }
    ${upstreamFile(['127.0.0.1:8787'])}`,
  )
  for (const site of sites) {
    const text = (await readFile(join(SHIPPED, 'sites-available', site), 'utf8'))
      .replace('/var/lib/nginx', cwd)
      .replace(/(ssl_certificate) .*;/, `$1 ${signed.certificate_file};`)
      .replace(/(ssl_certificate_key) .*;/, `$1 ${signed.key_file};`)
    await appendFile(file, released.includes(site) ? text.replace(INCLUDE, RELEASED) : text)
  }
  await appendFile(file, '}')
  const hosts = HOSTS.slice(0, sites.length)
  const { stdout, stderr } = await run`unshare --net --mount --pid --fork sh -c ${TRY} sh ${hosts}`
  const [first, ...warnings] = stderr.split('\n')
  t.match(first, `nginx/${version}.`)
  return { answers: stdout.split('\n'), warnings }
}

for (const version of ['1.18', '1.22', '1.26'] as const) {
  t.test(`nginx ${version} serves all sites with HTTP/2, without a warning`, async (t) => {
    for (const sites of [['atelier', 'atelier-apps'], ['atelier-single-node']]) {
      const answers = sites.map(() => '2 204')
      t.strictSame(await serve(t, version, sites), { answers, warnings: [] })
    }
  })

  t.test(`in nginx ${version}, a site of release 0.2.0 works beside a new one`, async (t) => {
    const { answers, warnings } = await serve(t, version, ['atelier', 'atelier-apps'], ['atelier'])
    t.strictSame(answers, ['2 204', '2 204'])
    t.equal(warnings.join().includes('deprecated'), version === '1.26')
  })
}
