import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import {
  type Following,
  installation,
  INSTALLATION_PAGES,
} from '../../fixtures/hosts/installation.ts'
import { until } from '../../fixtures/until.ts'
import { checkTwoBalancers } from './two-balancers.ts'

const INSTALL_A_NODE = [
  '1. What you fill in',
  '3. The nodes',
  '4. Users and their homes',
  '5. The IDEs',
  '6. Start',
]
const FOLDER = '/srv/first'

const site = await installation(t, {
  names: [...INSTALLATION_PAGES['install-behind-load-balancer.md'], 'node-3', 'balancer-2'],
  site: { server: 'balancer', certificate: '/etc/ssl/certs/atelier.pem' },
  packages: { [FOLDER]: await builtPackage(await dataDirectory(t)) },
  transcript: 'installation.txt',
})

t.test('the commands on the page install two nodes behind nginx', async () => {
  await site.follow('install-behind-load-balancer.md', { folder: FOLDER })
})

const changed = {
  DATABASE_PASSWORD: randomBytes(20).toString('hex'),
  CLUSTER_KEY: randomBytes(32).toString('base64'),
}

t.test('the page on keys changes the database password and the cluster key', async (t) => {
  const before = await site.ada()
  await site.follow('keys.md', { folder: FOLDER, values: changed })
  t.equal((await before.request('GET', '/api/v1/sessions')).status, 401)
  await (await site.ada()).start('jupyterlab')
})

t.test('a third node joins, and nginx updates its list of nodes', async () => {
  const follow = (page: string, section: string, more: Partial<Following> = {}) =>
    site.follow(page, { folder: FOLDER, section, values: changed, ...more })
  await follow('nodes.md', 'Add a node')
  const install = 'install-behind-load-balancer.md'
  for (const step of INSTALL_A_NODE) await follow(install, step, { newNode: 'node-3' })

  const make = 'atelier token create --user ada --name balancer --scope admin --expires never'
  const { stdout } = await site.server('node-1').run(make)
  const values = { ...changed, ATELIER_TOKEN: stdout.trim() }
  await follow('nodes.md', 'Update nginx automatically', { values })
  const third = site.server('node-3')
  const file = join(site.server('balancer').root, 'etc/nginx/conf.d/atelier-upstreams.conf')
  const isKnown = () => readFileSync(file, 'utf8').includes(third.address)
  await until(isKnown)
  await third.run('systemctl stop atelier.socket atelier')
  await until(() => !isKnown())
  await third.run('systemctl start atelier.socket atelier')
  await until(isKnown)
})

t.test('with a second balancer, an open notebook survives the failure of each', async (t) => {
  // The page configures only the first two nodes.
  await site.server('node-3').run('systemctl stop atelier.socket atelier')
  await checkTwoBalancers(t, site, FOLDER)
})

t.test('the doctor reports an account with another uid on another node', async (t) => {
  await site.server('node-2').run(`sed -i 's/^ada:x:2001:/ada:x:3001:/' /etc/passwd`)
  const look = 'atelier doctor --user ada --only peers-accounts'
  const { code, stdout } = await site.server('node-1').run(look)
  t.equal(code, 1)
  t.match(stdout, /ada has the uid 2001 here, and has the uid 3001 on node-2/)
})
