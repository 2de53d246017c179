import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { startNotebookUser } from './notebook-user.ts'

const SECRET = 'old-secret-4711'

const { user, browser, shell, write } = await startNotebookUser(t)

/** Makes these files the user's only settings, and starts a session. */
async function startWith(ide: string, files: Readonly<Record<string, string>>) {
  await shell('rm -rf .jupyter')
  for (const [name, text] of Object.entries(files)) await write(`.jupyter/${name}`, text)
  const sums = () => shell(`cd .jupyter && cksum ${Object.keys(files).join(' ')}`)
  const before = await sums()
  const session = await user.start(ide)
  return { session, isUnchanged: async () => (await sums()) === before }
}

/** Returns the messages that the session's page shows, sorted and without the beginning and folder that they share. */
async function ignoredIn({ ide, url }: SessionResponse): Promise<string[]> {
  const page = await user.request<string>('GET', url + (ide === 'jupyterlab' ? 'lab' : 'tree'))
  const [, config = ''] = /id="jupyter-config-data".*?>(.*?)<\/script>/s.exec(page.body) ?? []
  const { ignored } = JSON.parse(JSON.parse(config).atelier) as { ignored: string[] }
  return ignored.map((message) => message.replace(/^Ignored (.*?)~\/\.jupyter\//, '$1')).toSorted()
}

await t.test('JupyterLab ignores settings of a laptop, and keeps the others', async (t) => {
  const { session, isUnchanged } = await startWith('jupyterlab', {
    'jupyter_server_config.py': `c.ServerApp.port = 8899
c.ServerApp.ip = "0.0.0.0"
c.ServerApp.certfile = "/nowhere/cert.pem"
c.ServerApp.open_browser = False
c.IdentityProvider.token = "${SECRET}"
c.ServerApp.contents_manager_class = "jupytext.TextFileContentsManager"
c.FileContentsManager.post_save_hook = "my_hooks.save"
c.FileContentsManager.preferred_dir = "/nowhere"
c.KernelManager.autorestart = "often"
c.ContentsManager.untitled_file = "kept"
`,
    'jupyter_server_config.json': JSON.stringify({
      PasswordIdentityProvider: { hashed_password: SECRET },
      ServerApp: { jpserver_extensions: { jupyterlab_git: true } },
    }),
    'jupyter_lab_config.py': 'c.ServerApp.base_url = "/old/"\nc.LabApp.gone = 1\n',
    'jupyter_notebook_config.py': `c.NotebookApp.password = "${SECRET}\n`,
    'jupyter_config.py': '\nimport absent\n',
  })
  const kernel = await startKernel(user, session.url)
  t.equal(await kernel.run('print(6 * 7)'), '42\n')
  const created = await user.request('POST', `${session.url}api/contents`, { ext: '.txt' })
  t.match(created.body, { name: 'kept.txt' })
  t.strictSame(await ignoredIn(session), [
    'FileContentsManager.post_save_hook in jupyter_server_config.py: The Jupyter server lacks the package my_hooks.',
    "FileContentsManager.preferred_dir in jupyter_server_config.py: Preferred directory not found: 'nowhere'.",
    'IdentityProvider.token in jupyter_server_config.py: Atelier signs you in.',
    "KernelManager.autorestart in jupyter_server_config.py: The 'autorestart' trait of a ServerKernelManager instance expected a boolean, not the str 'often'.",
    'LabApp.gone in jupyter_lab_config.py: This version of Jupyter has no such setting.',
    'PasswordIdentityProvider.hashed_password in jupyter_server_config.json: Atelier signs you in.',
    'ServerApp.base_url in jupyter_lab_config.py: Atelier sets this for each session.',
    'ServerApp.contents_manager_class in jupyter_server_config.py: The Jupyter server lacks the package jupytext.',
    'ServerApp.port, ServerApp.ip, ServerApp.certfile in jupyter_server_config.py: Atelier connects your browser to Jupyter.',
    'jupyter_config.py: Line 2: The Jupyter server lacks the package absent.',
    'jupyter_notebook_config.py: Line 1: unterminated string literal (detected at line 1).',
    'the server extension jupyterlab_git in jupyter_server_config.json: The Jupyter server lacks this package.',
  ])
  t.ok(await isUnchanged())
})

await t.test('Jupyter Notebook ignores settings of Notebook 6, and damaged files', async (t) => {
  const { session } = await startWith('jupyter-notebook', {
    'jupyter_notebook_config.py': `c.NotebookApp.port = 8899
c.NotebookApp.base_url = "/old/"
c.NotebookApp.notebook_dir = "/nowhere"
c.NotebookApp.token = ""
c.NotebookApp.gone = 1
c.NotebookApp.kernel_spec_manager_class = "nb_conda_kernels.CondaKernelSpecManager"
`,
    'jupyter_server_config.json': '{"ServerApp": {',
    'labconfig/page_config.json': '[1]',
    'jupyter_server_config.py': 'import os; os.abort()',
    'jupyter_config.py': 'raise SystemExit(3)',
  })
  t.strictSame(await ignoredIn(session), [
    'NotebookApp.base_url in jupyter_notebook_config.py: Atelier sets this for each session.',
    'NotebookApp.gone in jupyter_notebook_config.py: This version of Jupyter has no such setting.',
    'NotebookApp.kernel_spec_manager_class in jupyter_notebook_config.py: The Jupyter server lacks the package nb_conda_kernels.',
    'NotebookApp.notebook_dir in jupyter_notebook_config.py: Choose the folder when you start a session.',
    'NotebookApp.port in jupyter_notebook_config.py: Atelier connects your browser to Jupyter.',
    'NotebookApp.token in jupyter_notebook_config.py: Atelier signs you in.',
    'jupyter_config.py: Line 1: It exits.',
    'jupyter_server_config.json: Line 1: Expecting property name enclosed in double quotes.',
    'jupyter_server_config.py: It ends the process that reads it.',
    "labconfig/page_config.json: 'list' object has no attribute 'items'.",
  ])
  await browser.page.goto(user.address + session.url)
  await browser.page.getByRole('button', { name: 'Details' }).click()
  await browser.page.getByRole('dialog').getByText('NotebookApp.port').waitFor()
  await browser.screenshot(browser.page, 'notebook-settings')
})

await t.test('Jupyter starts without a file that hangs, and one that it fails with', async (t) => {
  const { session } = await startWith('jupyterlab', {
    'jupyter_config.py': 'import time; time.sleep(1e6)',
    'jupyter_server_config.py': 'c.ServerApp.allow_origin_pat = "("',
    'jupyter_lab_config.py': 'c.ContentsManager.untitled_file = "other"',
  })
  t.strictSame(await ignoredIn(session), [
    'jupyter_config.py: It did not finish within 20 seconds.',
    'jupyter_server_config.py: Jupyter does not start with it. The log of the session has the error.',
  ])
  const created = await user.request('POST', `${session.url}api/contents`, { ext: '.txt' })
  t.match(created.body, { name: 'other.txt' }, 'other files still apply')
})

await t.test("JupyterLab's page has the user's settings, and the defaults of others", async (t) => {
  const themes = 'lab/user-settings/@jupyterlab/apputils-extension/themes.jupyterlab-settings'
  const { session } = await startWith('jupyterlab', { [themes]: '{"theme": "JupyterLab Dark"}' })
  const { page } = browser
  const refusals: string[] = []
  page.on('console', (message) => {
    if (/Validating .* failed|preload errors/.test(message.text())) refusals.push(message.text())
  })
  await page.goto(user.address + session.url, { waitUntil: 'commit' })
  await page.locator('body[data-jp-theme-name="JupyterLab Dark"]').waitFor({ state: 'attached' })
  await page.locator('.jp-LauncherCard').first().waitFor()
  t.equal(await page.locator('.jp-Launcher').count(), 1)
  // Menus are defaults of settings.
  await page.getByRole('menuitem', { name: 'Settings' }).click()
  await page.locator('.lm-Menu-item', { hasText: 'Autosave Documents' }).waitFor()
  t.strictSame(refusals, [])
})
