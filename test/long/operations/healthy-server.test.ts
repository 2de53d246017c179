import { execFileSync, spawn } from 'node:child_process'
import { chmod, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { freePorts } from '../../../src/supervisor/start-cluster.ts'
import { dataDirectory, startTestAtelier, type TestAtelier } from '../../fixtures/atelier.ts'
import { signIn } from '../../fixtures/api.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { isRoot } from '../../fixtures/identity/accounts.ts'
import { needs } from '../../fixtures/needs.ts'
import { until } from '../../fixtures/until.ts'
import { doctor, examined, type Keys } from '../../monitoring/doctor/doctor.ts'

const WEBSOCKETS = [
  'proxy_http_version 1.1;',
  'proxy_set_header Upgrade $http_upgrade;',
  'proxy_set_header Connection "upgrade";',
]
const HOST = 'proxy_set_header Host $http_host;'

t.test(
  'no check fails on a healthy server, before the first start and while Atelier runs',
  async (t) => {
    const directory = await dataDirectory(t)
    const set = {
      'data.directory': directory,
      'ides.directory': `${TEST_CACHE}/ides`,
      ...(isRoot && { 'launcher.pam_service': makePamService(t, ...BY_PASSWORD) }),
    }
    const before = await doctor([], set)
    t.strictSame(before.failed, [])
    t.equal(before.code, 0)
    t.match(before.of('node-answers'), /^skipped: Atelier has never run here/)

    const settings = Object.entries(set).map(([key, value]) => `${key}="${value}"`)
    const atelier = await startTestAtelier(t, settings, { directory })
    const user = await signIn(atelier.signInLink)
    // Starting an IDE takes time, so this test skips one of them.
    const skip = ['ide-jupyter-notebook', 'long-connections']
    const after = await doctor(['--url', atelier.address, '--skip', ...skip], set)
    t.strictSame(after.failed, [])
    t.match(after.of('database'), /^(ok|warning): Postgres 18/)
    t.match(after.of('launcher'), /^ok: The Launcher is running .*: Local/)
    t.match(
      after.of('ide-jupyterlab'),
      /^ok: JupyterLab was ready .* opens with a WebSocket at http/,
    )
    t.match(after.of('ide-vscode'), /^ok: VS Code was ready .* opens with a WebSocket at http/)
    const { body } = await user.request<{ items: unknown[] }>('GET', '/api/v1/sessions')
    t.strictSame(body.items, [], 'no session is left behind')

    await t.test('a public name that does not resolve gives one finding', async (t) => {
      const others = ['--skip', 'ide-jupyter-notebook', 'ide-vscode', 'ide-rstudio']
      const { failed } = await doctor(['--url', 'https://atelier.invalid', ...others], set)
      t.equal(failed.length, 1, failed.join('\n'))
      t.match(failed[0], /^public-url failed: .* Add the name to DNS/)
    })

    await t.test(
      'the checks find mistakes in the configuration of a load balancer',
      needs('nginx', 'ss'),
      (t) => balancerFaults(t, atelier, set),
    )
  },
)

/** Puts a real nginx with several mistakes in front of the server, and asserts that the doctor finds each. */
async function balancerFaults(t: Test, atelier: TestAtelier, set: Keys): Promise<void> {
  const { host } = new URL(atelier.address)
  const through = async (only: readonly string[], ...lines: readonly string[]) =>
    examined(only, set, { url: await nginx(t, host, lines) })

  const well = await through(['public-url', 'websocket'], HOST, ...WEBSOCKETS)
  t.strictSame(well.failed, [])

  const plain = await through(['websocket', 'ide-vscode'], HOST)
  t.match(
    plain.of('websocket'),
    /^failed: http.* does not forward WebSockets, so IDEs open and then lose/,
  )
  t.match(plain.of('websocket'), 'headers Upgrade and Connection')
  t.equal(plain.of('ide-vscode'), 'skipped: Fix the check "websocket" first.')
  t.match(
    (await through(['ide-vscode'], HOST)).of('ide-vscode'),
    /^failed: VS Code was ready .* but http\S+ does not forward WebSockets/,
  )

  const renamed = await through(['public-url'], ...WEBSOCKETS)
  t.match(renamed.of('public-url'), /^failed: .* the load balancer changes the Host header/)

  const hasty = await through(['long-connections'], HOST, ...WEBSOCKETS, 'proxy_read_timeout 5s;')
  t.match(hasty.of('long-connections'), /^failed: .* closes an idle WebSocket after \d+ s/)

  const shown = await nginx(t, host, [HOST], true)
  const strange = await examined(['certificate-public'], set, { url: shown })
  t.match(
    strange.of('certificate-public'),
    /^failed: The certificate of .* is not trusted because it is self-signed/,
  )
  const named = shown.replace('127.0.0.1', 'localhost')
  const other = await examined(['certificate-public'], set, { url: named })
  t.match(
    other.of('certificate-public'),
    /^failed: .* is not valid for localhost, only for IP Address:127/,
  )
}

/** Starts an nginx in front of a node and returns its URL. With `tls`, it uses a self-signed certificate. */
async function nginx(
  t: Test,
  node: string,
  lines: readonly string[],
  tls = false,
): Promise<string> {
  const directory = await dataDirectory(t)
  await chmod(directory, 0o777)
  const [port = 0] = await freePorts('127.0.0.1', 1, 0)
  if (tls) {
    const make = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '60']
    const own = ['-subj', '/CN=workbench', '-addext', 'subjectAltName=IP:127.0.0.1']
    const out = ['-keyout', join(directory, 'key'), '-out', join(directory, 'pem')]
    execFileSync('openssl', ['req', '-x509', ...make, ...own, ...out], { stdio: 'pipe' })
  }
  const file = join(directory, 'nginx.conf')
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
  await writeFile(
    file,
    `daemon off; worker_processes 1; pid ${directory}/pid; events {}
    http {
      access_log off;
      ${temporary.map((name) => `${name}_temp_path ${directory}/${name};`).join(' ')}
      server {
        listen 127.0.0.1:${port}${tls ? ' ssl' : ''};
        ${tls ? `ssl_certificate ${directory}/pem; ssl_certificate_key ${directory}/key;` : ''}
        location / { proxy_pass http://${node}; ${lines.join(' ')} }
      }
    }`,
  )
  const child = spawn('/usr/sbin/nginx', ['-c', file, '-e', join(directory, 'log')], {
    stdio: 'ignore',
  })
  t.teardown(async () => {
    child.kill('SIGTERM')
    await until(() => child.exitCode !== null || child.signalCode !== null)
  })
  await until(() => {
    if (child.exitCode !== null) throw new Error('nginx has exited')
    return execFileSync('ss', ['-Htln', `sport = :${port}`], { encoding: 'utf8' }) !== ''
  })
  return `http${tls ? 's' : ''}://127.0.0.1:${port}`
}
