// Replaces a real Python 3.9 with 3.13 at the same path below a running Atelier, as an upgrade of the system does.
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { runWith } from '../../cli/fixtures/run.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { makeWheel } from '../../ides/fixtures/wheel.ts'
import { examined } from '../../monitoring/doctor/doctor.ts'
import { NotebookPage } from '../notebooks/notebook-page.ts'
import { startNotebookUser } from '../notebooks/notebook-user.ts'
import { SYSTEMS } from './places.ts'

// In the cache, because hard links need one file system.
const place = await mkdtemp(join(TEST_CACHE, 'upgrade-'))
t.teardown(() => rm(place, { recursive: true, maxRetries: 10 }))
await chmod(place, 0o755)
const [usr, directory, pip] = [join(place, 'usr'), join(place, 'ides'), join(place, 'pip.conf')]

async function installPython(version: string): Promise<void> {
  await rm(usr, { recursive: true, force: true })
  await execa('cp', ['-al', join(SYSTEMS, `python-${version}`), usr])
}

const wheels = [join(SYSTEMS, 'wheels'), dirname(makeWheel(t, 'mine'))]
const pipSettings = `[global]\nno-index = true\nfind-links = ${wheels.join(' ')}\n`
await writeFile(pip, pipSettings)
const variables = { PATH: `${usr}/bin:/usr/bin:/bin`, HOME: place, PIP_CONFIG_FILE: pip }
const ide = (...words: string[]) =>
  runWith(variables, 'ide', ...words, '--set', `ides.directory=${directory}`)

await installPython('3.9')
const installed = await ide('install', 'jupyterlab')
if (installed.code !== 0) throw new Error(installed.stdout + installed.stderr)
const { user, browser, home, shell, write, writeNotebook } = await startNotebookUser(t, [
  `ides.directory="${directory}"`,
])
await write('.config/pip/pip.conf', pipSettings)
const VERSION_OF_ZMQ = 'thesis/.venv/bin/python -c "import zmq; print(zmq.__version__)"'
let zmq = ''
const USE = 'import mine, sys; print(sys.version_info[:2])'

await t.test("JupyterLab 4.5 works on Red Hat's Python 3.9", async (t) => {
  t.match((await ide('list')).stdout, /JupyterLab +installed +4\.5\./)
  const session = await user.start('jupyterlab', 'Active')
  await writeNotebook('first.ipynb', ['%pip install mine', USE])
  const notebook = new NotebookPage(browser.page)
  await notebook.open(user, session, 'first.ipynb')
  await notebook.start(0)
  await notebook.start(1)
  await notebook.output(1).getByText('(3, 9)').waitFor()
  await browser.page.goto('about:blank')
  await user.request('DELETE', `/api/v1/sessions/${session.id}`)
  await user.untilState(session.id, 'Stopped')
})

await t.test('after the upgrade, list, API and doctor name the cause and the fix', async (t) => {
  await shell(`${usr}/bin/python3 -m venv thesis/.venv && thesis/.venv/bin/pip install mine pyzmq`)
  zmq = await shell(VERSION_OF_ZMQ)
  await installPython('3.13')
  await t.rejects(shell(VERSION_OF_ZMQ), /No module named 'zmq'/)
  const told = /built with Python 3\.9, but the server now has Python 3\.13 in its place/
  const { stdout } = await ide('list')
  t.match(stdout, /JupyterLab +failed +fix: .*ide install jupyterlab/)
  t.match(stdout, told)
  const refused = await user.request('POST', '/api/v1/sessions', { ide: 'jupyterlab' })
  t.match(JSON.stringify(refused.body), new RegExp(`${told.source}.*ide install jupyterlab`))
  const found = await examined(['ides'], { 'ides.directory': directory })
  t.match(found.of('ides'), new RegExp(`^failed: .*${told.source}.*ide install jupyterlab$`))
})

await t.test('one command repairs Jupyter, and users rebuild their environments', async (t) => {
  t.match(await ide('install', '--missing', 'jupyterlab'), { code: 0 })
  const session = await user.start('jupyterlab', 'Active')
  await writeNotebook('thesis/n.ipynb', [USE])
  const { page, screenshot } = browser
  const notebook = new NotebookPage(page)
  await notebook.open(user, session, 'thesis/n.ipynb')
  await notebook.start(0)
  await notebook.output(0).getByText(`rebuild-environment ${home}/thesis/.venv`).waitFor()
  await page.getByRole('button', { name: 'Details' }).click()
  const offers = await page.getByRole('dialog').innerText()
  await screenshot(page, 'broken-environments')
  t.match(offers, /python3\.9 does not work\. It was built with Python 3\.9, which is gone/)
  const commands = offers.match(/atelier ide rebuild-environment .*/g) ?? []
  t.equal(commands.length, 2)

  const terminal = await startKernel(user, session.url)
  for (const command of commands) t.match(await terminal.run(`!${command}`), 'with Python 3.13')
  const personal = await startKernel(user, session.url)
  t.match(await personal.run(USE), '(3, 13)')
  t.equal(await shell('thesis/.venv/bin/mine'), 'hello')
  t.equal(await shell(VERSION_OF_ZMQ), zmq, 'a compiled package has the same version')
})
