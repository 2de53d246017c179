import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { until } from '../../test/fixtures/until.ts'
import { freePort, type Workplace } from '../workplace.ts'
import type { Host } from './host.ts'
import { PROJECT } from './install.ts'
import { clickOn, LIMIT_MS } from './screen.ts'
import { SlowLine } from './slow-line.ts'
import { Visitor } from './visitor.ts'

/**
 * Starts the JupyterHub in the environment `venv`, with its default spawner and its configurable-http-proxy. Only the
 * addresses, the sign-in and a timeout differ from the defaults.
 */
export async function startHubHost(workplace: Workplace, venv: string): Promise<Host> {
  const visitor = Visitor.create(workplace)
  const folder = workplace.folder('jupyterhub')
  const [port, hubPort, proxyPort] = [await freePort(), await freePort(), await freePort()]
  const [password, token] = [randomBytes(16).toString('hex'), randomBytes(16).toString('hex')]
  const config = {
    JupyterHub: {
      bind_url: `http://127.0.0.1:${port}`,
      hub_port: hubPort,
      authenticator_class: 'shared-password',
      services: [{ name: 'bench', api_token: token }],
      load_roles: [{ name: 'bench', services: ['bench'], scopes: ['servers', 'read:users'] }],
    },
    ConfigurableHTTPProxy: { api_url: `http://127.0.0.1:${proxyPort}` },
    // On a busy machine, the default of 30 s is too short.
    Spawner: { http_timeout: LIMIT_MS / 1000 },
    Authenticator: { allowed_users: [visitor.name] },
    SharedPasswordAuthenticator: { user_password: password },
  }
  const file = join(folder, 'jupyterhub_config.json')
  writeFileSync(file, JSON.stringify(config), { mode: 0o600 })
  const path = [join(venv, 'bin'), join(PROJECT, 'node_modules/.bin'), dirname(process.execPath)]
  const hub = workplace.processes.start(['env', '-C', folder, 'jupyterhub', '--config', file], {
    // The proxy leaves the process group of the hub. With this home, the workplace recognises it.
    env: { PATH: [...path, '/usr/bin', '/bin'].join(':'), HOME: folder },
  })
  const ask = (method: string, below: string) =>
    fetch(`http://127.0.0.1:${port}/hub/api/users/${visitor.name}${below}`, {
      method,
      headers: { authorization: `token ${token}` },
    })
  const hasNoServer = async () => {
    hub.requireRunning()
    const answer = await ask('GET', '').catch(() => undefined)
    if (answer?.ok !== true) return false
    return Object.keys(((await answer.json()) as { servers: object }).servers).length === 0
  }
  await until(hasNoServer)
  const line = await SlowLine.to({ host: '127.0.0.1', port })
  return {
    name: 'jupyterhub',
    line,
    visitor,
    idePath: /^\/user\//,
    async openHome(page) {
      await page.goto(`${line.origin}/hub/home`)
      if (!page.url().includes('/hub/login')) return
      await page.locator('#username_input').fill(visitor.name)
      await page.locator('#password_input').fill(password)
      await page.locator('#login_submit').click()
      await page.locator('#start').waitFor()
    },
    prepare: (page) => clickOn(page.locator('#start')),
    async endSession() {
      await ask('DELETE', '/server')
      await until(hasNoServer)
    },
    async stop() {
      line.close()
      hub.child.kill('SIGTERM')
      await until(() => hub.child.exitCode !== null || hub.child.signalCode !== null)
    },
  }
}
