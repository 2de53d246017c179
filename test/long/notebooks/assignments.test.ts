import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import t from 'tap'
import { blocksOf, pageNamed } from '../../docs/fixtures/pages.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { EXTENSION_SETTINGS } from './extension-settings.ts'
import { notebookText, startNotebookUser } from './notebook-user.ts'

const SOLUTION = 'def double(x):\n    ### BEGIN SOLUTION\n    return 2 * x\n    ### END SOLUTION'

const root = await dataDirectory(t)
/** Returns the block of the manual with this text, for the folders of this test. */
const blockWith = (words: string) =>
  `${blocksOf(pageNamed('course.md')).find(({ text }) => text.includes(words))?.text}`
    .replaceAll(/\/(etc|srv)\//g, `${root}/$1/`)
    .replace('/usr/local/bin', `${lecturer.home}/.local/bin`)
    .replaceAll('/var/lib/atelier/ides', `${TEST_CACHE}/ides-with-extensions`)
const config = `JUPYTER_CONFIG_PATH=${root}/etc/jupyter`
const lecturer = await startNotebookUser(t, [
  ...EXTENSION_SETTINGS,
  `limits={"*"={variables=["${config}"]}}`,
])
const { page, screenshot } = lecturer.browser
const account = await makeAccount(t)
const student = await signInByPassword(lecturer.atelier.address, account)
await lecturer.shell('mkdir -p .local/bin')
execFileSync('sh', ['-ec', `LECTURER=${lecturer.account.name}\n${blockWith('nbgrader_config.py')}`])

const source = JSON.parse(
  notebookText([SOLUTION, 'assert double(2) == 4', 'assert double(-2) == -4']),
)
for (const [index, cell] of source.cells.entries()) {
  const role =
    index === 0 ? { solution: true, grade: false } : { solution: false, grade: true, points: index }
  cell.metadata.nbgrader = {
    ...role,
    grade_id: cell.id,
    locked: index > 0,
    schema_version: 3,
    task: false,
  }
}
await lecturer.write('stat201/source/week1/task.ipynb', JSON.stringify(source))

/** Opens a page of a new JupyterLab as a user. */
async function open(user: ApiUser, path: string): Promise<string> {
  const { url } = await user.start('jupyterlab')
  await lecturer.browser.signIn(user)
  await page.goto(user.address + url + path)
  return user.address + url
}

/** Chooses a button of Formgrader's table, and closes the dialog of its success. */
async function choose(button: string): Promise<void> {
  await page.locator(`td.${button} a`).click()
  await page
    .locator('.modal:visible')
    .getByText(/success/i)
    .first()
    .waitFor()
  await page.locator('.modal:visible [data-dismiss]').first().click()
  await page.locator('.modal-backdrop').waitFor({ state: 'detached' })
}

t.afterEach(async (t) => {
  if (t.passing()) return
  await lecturer.browser.showFailure(t.name)
  t.comment(
    execFileSync('sh', ['-c', `tail -n 40 ${lecturer.atelier.directory}/jobs/*/stderr`]).toString(),
  )
})

await t.test('an assignment of nbgrader leads from its release to the marks', async (t) => {
  const formgrader = `${await open(lecturer.user, 'formgrader')}formgrader`
  await choose('assign')
  await choose('release')

  await open(student, '')
  await page.getByRole('menuitem', { name: 'Nbgrader' }).click()
  await page.getByRole('menuitem', { name: 'Assignment List' }).click()
  await page.getByRole('button', { name: 'Fetch', exact: true }).click()
  const submit = page.getByRole('button', { name: 'Submit' })
  await submit.waitFor()
  const file = join(account.home, 'week1/task.ipynb')
  await runAs(account, ['sed', '-i', 's/raise NotImplementedError()/return 4/', file])
  await submit.click()
  await page.locator('#submitted_assignments_list').getByText('week1').waitFor()
  await screenshot(page, 'nbgrader-student')

  await lecturer.browser.signIn(lecturer.user)
  await page.goto(formgrader)
  await choose('collect')
  await page.goto(`${formgrader}/manage_submissions/week1`)
  await choose('autograde')
  await page.locator('td.score').getByText('1 / 3').waitFor()
  await screenshot(page, 'nbgrader-marks')
  await lecturer.shell(`. ./.profile; export ${config}; ${blockWith('nbgrader export')}`)
  t.match(await lecturer.shell('cat stat201/grades.csv'), new RegExp(`${account.name},.*,1.0,3.0`))
})
