import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { installation, SITE } from '../../fixtures/hosts/installation.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'

const FOLDER = '/srv/first'

const site = await installation(t, {
  names: ['server'],
  site: { server: 'server', certificate: '/etc/ssl/certs/atelier.pem' },
  packages: { [FOLDER]: await builtPackage(await dataDirectory(t)) },
  transcript: 'installation-one-server.txt',
})

t.test('the steps by hand lead to a server without doctor findings', async () => {
  const server = site.server('server')
  // The reader of the page must set up DNS.
  await server.run(`echo ${server.address} ${SITE} >> /etc/hosts`)
  await site.follow('install-by-hand.md', { section: 'One server', folder: FOLDER })
})

t.test('a user runs code in a session on the server', async (t) => {
  const ada = await site.ada()
  const { url } = await ada.start('jupyterlab')
  t.equal(await (await startKernel(ada, url)).run('print(6 * 7)'), '42\n')
})
