import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { ApiUser, type SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { installation, SITE } from '../../fixtures/hosts/installation.ts'
import { type Kernel, startKernel } from '../../fixtures/sessions/kernel.ts'

const FOLDER = '/srv/first'

const site = await installation(t, {
  names: ['node-1', 'node-2'],
  site: { server: 'node-1', certificate: '/etc/atelier/tls/fullchain.pem' },
  packages: { [FOLDER]: await builtPackage(await dataDirectory(t)) },
  transcript: 'installation-without-load-balancer.txt',
})
let ada: ApiUser
let sessions: readonly SessionResponse[] = []
let kernels: readonly Kernel[] = []

t.test('users reach the sessions of both nodes through the first node', async (t) => {
  await site.follow('install-by-hand.md', {
    section: 'Several servers, without nginx',
    folder: FOLDER,
  })
  ada = await site.ada()
  sessions = [await ada.start('jupyterlab'), await ada.start('jupyterlab')]
  t.strictSame(sessions.map(({ node }) => node).toSorted(), ['node-1', 'node-2'])
  kernels = await Promise.all(sessions.map(({ url }) => startKernel(ada, url)))
  for (const kernel of kernels) t.equal(await kernel.run('a = 6; print(a * 7)'), '42\n')
})

t.test('requests to http:// are redirected to https://', async (t) => {
  const { connect } = ada
  const hasty = new ApiUser({ address: `http://${SITE}`, cookie: '', connect })
  const { status, headers } = await hasty.fetch('/jobs?page=2')
  t.equal(status, 308)
  t.equal(headers.get('location'), `https://${SITE}/jobs?page=2`)
})

t.test('the doctor also checks sessions on a node without browser traffic', async (t) => {
  const trust = 'cp /etc/atelier/node-1.pem /usr/local/share/ca-certificates/atelier-site.crt'
  const look = 'atelier doctor --user ada --only ide-vscode'
  const { code, stdout } = await site
    .server('node-2')
    .run(`${trust} && update-ca-certificates && ${look}`)
  t.equal(code, 0, stdout)
  t.match(stdout, `opens with a WebSocket at https://${SITE}`)
})

t.test('the commands on the page restore a backup while sessions run', async (t) => {
  const [session] = sessions
  await site.follow('backup.md', { section: 'Backup', folder: FOLDER })
  await ada.request('PATCH', `/api/v1/sessions/${session?.id}`, { name: 'after the backup' })
  const [backup = ''] = await readdir(join(site.server('node-1').root, 'var/backups'))
  const values = { BACKUP: `/var/backups/${backup}` }
  await site.follow('backup.md', { section: 'Restore', folder: FOLDER, values })

  for (const { id } of sessions) await ada.untilState(id, 'Active')
  t.equal((await ada.session(`${session?.id}`)).name, session?.name)
  for (const kernel of kernels) t.equal(await kernel.run('print(a)'), '6\n')
})

t.test('the commands on the page drain, undrain and remove a node', async (t) => {
  const there = sessions.find(({ node }) => node === 'node-2')
  await ada.request('DELETE', `/api/v1/sessions/${there?.id}`)
  await site.follow('nodes.md', { section: 'Drain', folder: FOLDER })
  await site.follow('nodes.md', { section: 'Remove a node', folder: FOLDER })
  const { body } = await ada.request<{ items: readonly { name: string }[] }>('GET', '/api/v1/nodes')
  t.strictSame(
    body.items.map(({ name }) => name),
    ['node-1'],
  )
})
