import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, statSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { until } from '../../fixtures/until.ts'
import { doctor } from '../../monitoring/doctor/doctor.ts'
import { EXTENSION_SETTINGS } from './extension-settings.ts'
import { recoveryDialog, unsavedVersions, untilUnsaved, waitFor } from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

const ASK_AGAIN_MS = 15_000

const student = await startNotebookUser(t, EXTENSION_SETTINGS)
const { user, account, browser, home, shell, write, writeNotebook } = student
const { page, screenshot } = browser
const notebook = new NotebookPage(page)

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

await write('.gitconfig', '[user]\nname = Ada\nemail = ada@example.org\n')
await writeNotebook('teacher/week 1.ipynb', ['print(6 * 7)'])
const publish = () => shell('cd teacher && git add . && git commit -qm Lesson')
await shell('git init -q -b main teacher')
await publish()

let requests = 0
/** Serves the teacher's repository with git's smart protocol, which shallow clones need. */
const gitServer = createServer((request, response) => {
  requests += 1
  const isFirst = request.method === 'GET'
  const type = `application/x-git-upload-pack-${isFirst ? 'advertisement' : 'result'}`
  response.setHeader('content-type', type)
  if (isFirst) response.write('001e# service=git-upload-pack\n0000')
  const words = [
    'upload-pack',
    '--stateless-rpc',
    ...(isFirst ? ['--advertise-refs'] : []),
    'teacher',
  ]
  const git = spawn('git', words, { cwd: home, uid: statSync(home).uid, env: { HOME: home } })
  if (!isFirst) request.pipe(git.stdin)
  git.stdout.pipe(response)
}).listen(0, '127.0.0.1')
await once(gitServer, 'listening')
t.teardown(() => void gitServer.close())
const repo = `http://127.0.0.1:${(gitServer.address() as AddressInfo).port}/course`
const query = new URLSearchParams({ repo, urlpath: 'lab/tree/course/week 1.ipynb', branch: 'main' })
const link = `${user.address}/hub/user-redirect/git-pull?${query.toString()}`
const confirm = page.getByRole('button', { name: 'Clone and open' })
const lesson = page.getByRole('tabpanel', { name: 'week 1.ipynb' })

const sessions = async () =>
  (await user.request<{ items: SessionResponse[] }>('GET', '/api/v1/sessions')).body.items
const lab = async () => (await sessions())[0] ?? user.start('jupyterlab')

await t.test('a link clones and opens a repository after sign-in and consent', async (t) => {
  await browser.context.clearCookies()
  await page.goto(link)
  await page.getByLabel('User name').fill(account.name)
  await page.getByLabel('Password', { exact: true }).fill(account.password)
  await page.getByRole('button', { name: 'Sign in' }).click()
  await confirm.click({ trial: true })
  await page.getByRole('cell', { name: repo }).waitFor()
  await screenshot(page, 'git-link')
  t.strictSame([await sessions(), requests], [[], 0], 'nothing has happened yet')

  await confirm.click()
  await lesson.waitFor()
  t.equal((await notebook.run(0)).trim(), '42')
  await notebook.save()
  await screenshot(page, 'git-link-opened')
})

await t.test(
  "a link of JupyterHub's RStudio courses clones, and opens RStudio there",
  async (t) => {
    const other = new URLSearchParams({ repo, urlpath: 'rstudio/', targetpath: 'in-r' })
    await page.goto(`${user.address}/user-redirect/git-pull?${other.toString()}`)
    await confirm.click()
    await page.getByText('This starts RStudio in ~/in-r.').waitFor()
    await screenshot(page, 'git-link-rstudio')
    await page.getByRole('button', { name: 'Open RStudio' }).click()
    await page.getByText('week 1.ipynb').waitFor()
    await page.goto('about:blank')
    const { id } = (await sessions()).find(({ ide }) => ide === 'rstudio') ?? {}
    t.equal(
      (await sessions()).filter(({ state }) => state === 'Active').length,
      2,
      'JupyterLab stays',
    )
    await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)
    await user.untilState(`${id}`, 'Stopped')
    await user.request('DELETE', `/api/v1/sessions/${id}`)
  },
)

await t.test(
  "the link brings updates to a running session, and keeps the student's work",
  async (t) => {
    await write('teacher/data.csv', '1\n')
    await publish()
    await page.goto(link)
    await confirm.click()
    await lesson.locator('.jp-OutputArea').getByText('42').waitFor()
    t.ok(existsSync(join(home, 'course/data.csv')))
    t.equal((await sessions()).length, 1)
  },
)

await t.test('jupyterlab-git commits a new file', async (t) => {
  await write('course/answers.txt', 'mine\n')
  await page.getByRole('tab', { name: 'Git', exact: true }).click()
  const panel = page.locator('#jp-git-sessions')
  await panel.getByText('answers.txt').hover()
  await panel.locator('[title="Track this file"]:visible').click()
  await panel.getByPlaceholder('to commit)').fill('My answers')
  await screenshot(page, 'extension-git')
  await panel.getByRole('button', { name: 'Commit', exact: true }).click()
  const last = () => shell('git -C course show --name-only --format=%s')
  t.match(await until(async () => (await last()).startsWith('My') && last()), 'answers.txt')
})

/** Starts the cell of a new notebook, saves it, takes a further step and closes the page. The cell then prints 54. */
async function runWithoutTab(folder: string, step?: () => Promise<unknown>): Promise<void> {
  const path = `${folder}/${folder}.ipynb`
  await writeNotebook(path, [`print('begun')\n${waitFor('go')}\nprint(6 * 9)`, '# Later'])
  await notebook.open(user, await lab(), path)
  await notebook.start(0)
  await notebook.output(0).getByText('begun').waitFor()
  await notebook.save()
  await screenshot(page, `extension-jupytext-${folder}`)
  await step?.()
  await page.goto('about:blank')
  await write(`${folder}/go`, '')
}

/** Waits until a notebook in this folder has an output, and returns its name. */
const fileWith = (folder: string, output: number) =>
  until(() => shell(`cd ${folder} && grep -lF '"${output}\\n' *.ipynb || :`))

const PAIRING = 'formats = "ipynb,py:percent"\n'

await t.test('jupytext writes a script beside a paired notebook', async (t) => {
  await write('paired/jupytext.toml', PAIRING)
  await runWithoutTab('paired')
  t.match(await shell('cat paired/paired.py'), "# %%\nprint('begun')")
  t.equal(await fileWith('paired', 54), 'paired.ipynb')
  await notebook.open(user, await lab(), 'paired/paired.ipynb')
  await notebook.output(0).getByText('54').waitFor()
})

await t.test('unsaved code does not part a paired notebook from its script', async (t) => {
  await write('edited/jupytext.toml', PAIRING)
  await runWithoutTab('edited', async () => {
    await notebook.cell(1).locator('.cm-content').fill('print(7 * 9)')
    await notebook.start(1)
  })
  const [, edited] = await untilUnsaved(home, 'edited/edited.ipynb', '63')
  t.equal(edited?.source, 'print(7 * 9)')
  t.notMatch(await shell('cat edited/edited.ipynb'), '7 * 9')
  await notebook.open(user, await lab(), 'edited/edited.ipynb')
  await recoveryDialog(page).getByText('Discard unsaved version').click()
  await until(() => unsavedVersions(home, 'edited/edited.ipynb').length === 0)
})

await t.test('with jupytext, output without a tab still follows "Save As"', async (t) => {
  await runWithoutTab('plain', async () => {
    await page.keyboard.press('Control+Shift+s')
    await page.getByRole('dialog').getByRole('textbox').fill('plain/other.ipynb')
    await page.keyboard.press('Enter')
    await page.getByRole('tab', { name: 'other.ipynb' }).waitFor()
  })
  t.equal(await fileWith('plain', 54), 'other.ipynb')
})

await t.test("jupyterlab-lsp marks an error, and knows the user's packages", async (t) => {
  await shell('echo "def only_mine(): pass" >"$(echo .virtualenvs/*/lib/*/site-packages)/mine.py"')
  await write('script.py', 'print(undefined_name)\nimport mine\nmine.only')
  const { id, url } = await lab()
  await page.goto(`${user.address}${url}lab/workspaces/${id}/tree/script.py`)
  const editor = page.getByRole('tabpanel', { name: 'script.py' })
  const marks = editor.locator('.cm-lintRange-error')
  await marks.first().waitFor()
  t.match((await marks.allInnerTexts()).join(''), 'undefined_name')
  // The editor gives up on a language server that still reads the packages. Users then press the key again.
  await until(async () => {
    await editor.locator('.cm-line').last().click()
    await page.keyboard.press('End')
    await page.keyboard.press('Tab')
    const offer = page.getByText('only_mine').first().waitFor({ timeout: ASK_AGAIN_MS })
    return offer.then(
      () => true,
      () => false,
    )
  })
  await screenshot(page, 'extension-lsp')
})

await t.test('the doctor warns only about a Jupyter that a change does not fit', async (t) => {
  const { directory, address } = student.atelier
  const settings = { 'data.directory': directory, 'server.port': Number(new URL(address).port) }
  const words = ['--user', account.name, '--only', 'ide-jupyterlab', '--set', 'auth.method="pam"']
  const examine = async () => (await doctor(words, settings)).of('ide-jupyterlab')
  t.match(await examine(), /^ok: /)

  const python = (await shell('ls .virtualenvs')).trim()
  const edit = 'import jupyter_lsp.specs; del jupyter_lsp.specs.py_lsp_server'
  await write(`.local/lib/${python}/site-packages/usercustomize.py`, edit)
  t.match(await examine(), /^warning: .* without these changes .*language_server\.use_session/)
})
