import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import t, { type Test } from 'tap'
import type { SessionAnswer } from '../../fixtures/api.ts'
import { fc, runs } from '../../fixtures/properties.ts'
import { until } from '../../fixtures/until.ts'
import { recoveryDialog, type StoredCell, storedCells, unsavedVersions } from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { notebookText, startNotebookUser } from './notebook-user.ts'

/** JupyterLab's commands, as its menus and keys call them. */
const COMMANDS = {
  split: 'notebook:split-cell-at-cursor',
  merge: 'notebook:merge-cell-below',
  cut: 'notebook:cut-cell',
  paste: 'notebook:paste-cell-below',
  move: 'notebook:move-cell-down',
  delete: 'notebook:delete-cell',
  undo: 'notebook:undo-cell-action',
  undoTyping: 'notebook:undo',
  toText: 'notebook:change-cell-to-markdown',
  toCode: 'notebook:change-cell-to-code',
  run: 'notebook:run-cell',
  runAll: 'notebook:run-all-cells',
} as const
const OPERATIONS = [
  ...(Object.keys(COMMANDS) as (keyof typeof COMMANDS)[]),
  'type',
  'fail',
  'save',
] as const

/** Each line waits for the file `go`, and prints a result of its own. The log has its code's number and the result. */
const STARTUP = `
import os, time, uuid
def work(number):
    while not os.path.exists('go'): time.sleep(0.02)
    result = f'result-{uuid.uuid4().hex[:8]}'
    print(f'work({number}) {result}')
    with open('log', 'a') as log: log.write(result + '\\n')
`

const step = fc.record({
  operation: fc.oneof(
    fc.constantFrom(...OPERATIONS),
    fc.constantFrom('run', 'runAll', 'split', 'merge', 'undo'),
  ),
  at: fc.nat(5),
})
/** What a user does between opening a notebook and leaving it. */
const visit = fc.record({
  steps: fc.array(step, { minLength: 3, maxLength: 7 }),
  /** The cells end only after the page is gone. */
  isSlow: fc.boolean(),
  end: fc.constantFrom('reload', 'leave'),
  choice: fc.constantFrom(
    'Open unsaved version',
    'Open unsaved version',
    'Discard unsaved version',
    'Keep both',
  ),
})
type Visit = typeof visit extends fc.Arbitrary<infer T> ? T : never

/** The parts of JupyterLab that the test uses in the page. */
interface App {
  commands: { execute(id: string): Promise<unknown> }
  shell: {
    currentWidget: {
      context: { save(): Promise<void> }
      content: {
        activeCellIndex: number
        widgets: unknown[]
        deselectAll(): void
        activeCell: {
          ready: Promise<void>
          editor: {
            setCursorPosition(at: object): void
            replaceSelection(text: string): void
          } | null
        }
        model: {
          toJSON(): {
            cells: { id: string; cell_type: string; source: string; outputs?: unknown[] }[]
          }
        }
      }
    }
  }
}
declare const jupyterapp: App

const { user, browser, home, shell, write } = await startNotebookUser(t)
await write('.ipython/profile_default/startup/work.py', STARTUP)
await write(
  '.jupyter/jupyter_server_config.py',
  'c.LabApp.expose_app_in_browser = c.JupyterNotebookApp.expose_app_in_browser = True',
)
// Saves happen only where the sequence has them.
await write(
  '.jupyter/lab/user-settings/@jupyterlab/docmanager-extension/plugin.jupyterlab-settings',
  '{"autosave":false}',
)

const textOf = (path: string) => readFileSync(join(home, path), 'utf8')
const codeOf = (cells: readonly { source: string }[]) =>
  cells
    .map(({ source }) => source)
    .join('\n---\n')
    .replace(/(\n---\n)+$/, '')
const resultsIn = (text: string): string[] => text.match(/result-\w{8}/g) ?? []
const cellsIn = (page: Page) =>
  page.evaluate(() => jupyterapp.shell.currentWidget.content.model.toJSON().cells)

async function perform(page: Page, { operation, at }: Visit['steps'][number], number: number) {
  const text = { type: `work(${number})\n`, fail: '1 / 0\n' }[operation as string]
  const command = (COMMANDS as Record<string, string>)[operation]
  await page.evaluate(
    async (given) => {
      const { content, context } = jupyterapp.shell.currentWidget
      content.deselectAll()
      content.activeCellIndex = given.at % content.widgets.length
      await content.activeCell.ready
      content.activeCell.editor?.setCursorPosition({ line: 0, column: given.text ? 0 : 7 })
      if (given.text) return content.activeCell.editor?.replaceSelection(given.text)
      if (!given.command) return context.save()
      const done = jupyterapp.commands.execute(given.command)
      // A command that runs cells ends with them. It has sent them to the kernel before the next task.
      await (given.command.includes('run') ? new Promise((resolve) => setTimeout(resolve)) : done)
    },
    { at, text, command },
  )
}

/** Waits until the kernel and the session have nothing more to do for this notebook. */
async function untilSettled(session: SessionAnswer, path: string, isLeft: boolean): Promise<void> {
  const api = `${session.url}api/atelier`
  await until(async () => {
    const query = `path=${path}&page=test`
    const news = await user.ask<{ running: string[] }>(
      'GET',
      `${api}/runs?${query}&hash=&since=0&reason=routine`,
    )
    if (news.body.running.length > 0) return false
    return (
      !isLeft ||
      !(await user.ask<{ isPending: boolean }>('GET', `${api}/unsaved?${query}`)).body.isPending
    )
  })
}

async function play(t: Test, session: SessionAnswer, folder: string, visits: readonly Visit[]) {
  const path = `${folder}/${folder}.ipynb`
  const saved = JSON.stringify([{ output_type: 'stream', name: 'stdout', text: 'saved' }])
  const sources = ['work(1)\nwork(2)', 'work(3)', 'work(4)\nwork(5)']
  await write(path, notebookText(sources).replaceAll('"outputs":[]', `"outputs":${saved}`))
  const notebook = new NotebookPage(await browser.context.newPage())
  const { page } = notebook
  page.on('dialog', (dialog) => void dialog.accept())
  await notebook.open(user, session, path)
  let number = 10

  for (const { steps, isSlow, end, choice } of visits) {
    await shell(`cd ${folder} && : >log && ${isSlow ? 'rm -f' : 'touch'} go`)
    let file = { text: textOf(path), cells: storedCells(home, path) }
    let [hasSavedRun, hasRun] = [false, false]
    for (const each of steps) {
      const isRun = each.operation.startsWith('run')
      hasSavedRun ||= isRun && codeOf(await cellsIn(page)) === codeOf(file.cells)
      hasRun ||= isRun
      await perform(page, each, number++)
      if (isRun && !isSlow) {
        await page
          .locator('.jp-InputPrompt:visible')
          .getByText('*')
          .first()
          .waitFor({ state: 'detached' })
      }
      if (each.operation !== 'save') continue
      file = { text: textOf(path), cells: storedCells(home, path) }
      hasSavedRun = hasRun
    }
    const last = await cellsIn(page)
    await (end === 'reload' ? page.reload({ waitUntil: 'commit' }) : page.goto('about:blank'))
    await write(`${folder}/go`, '')
    await untilSettled(session, path, true)

    const cells = storedCells(home, path)
    const versions = unsavedVersions(home, path)
    const what = `${steps.map(({ operation, at }) => `${operation} ${at}`).join(', ')}, ${end}`
    t.equal(codeOf(cells), codeOf(file.cells), `the file has the saved code after ${what}`)
    if (!hasSavedRun) t.equal(textOf(path), file.text, 'and is unchanged')
    t.strictSame(
      cells.filter((cell, at) => cell.text !== file.cells[at]?.text && !isOutputOf(cell)),
      [],
      'new output is that of its code',
    )
    const kept = resultsIn([path, ...versions].map(textOf).join(''))
    const shown = resultsIn(JSON.stringify(last))
    t.strictSame(
      shown.filter((result) => !kept.includes(result) && !isSlow),
      [],
      'the results of the page are kept',
    )
    // A cell that ran twice keeps its later result.
    const ended =
      steps.filter(({ operation }) => operation.startsWith('run')).length === 1 && isSlow
        ? resultsIn(textOf(`${folder}/log`))
        : []
    t.strictSame(
      ended.filter((result) => !kept.includes(result)),
      [],
      'and so are later ones',
    )
    if (codeOf(last) !== codeOf(cells)) {
      const version = storedCells(home, versions[0] ?? '').slice(0, last.length)
      t.equal(codeOf(version), codeOf(last), 'the unsaved version has the cells of the page')
    }

    // Cells that end after a reload may leave a version that the page has not seen.
    await notebook.open(user, session, path)
    if (versions.length === 0) continue
    const answered = page.waitForResponse(
      (each) => each.url().includes('atelier/unsaved') && each.request().method() === 'POST',
    )
    const version = storedCells(home, versions[0] ?? '')
    await recoveryDialog(page).getByText(choice).click()
    await answered
    if (choice.startsWith('Open'))
      await until(async () => codeOf(await cellsIn(page)) === codeOf(version))
    if (choice !== 'Keep both') continue
    t.strictSame(
      storedCells(home, `${folder}/${folder}-unsaved.ipynb`),
      version,
      'a second notebook has that version',
    )
    break
  }
  await page.goto('about:blank')
  await page.close()
}

/** Returns whether the cell has what its code prints, up to an error. A split can leave code that is no Python. */
function isOutputOf({ source, text }: StoredCell): boolean {
  const printed = text.match(/work\(\d+\)/g) ?? []
  const calls = source.match(/work\(\d+\)/g) ?? []
  return (
    (text.includes('Error') ? calls.slice(0, printed.length) : calls).join() === printed.join() &&
    (text !== '' || calls.length === 0)
  )
}

for (const [ide, count] of [
  ['jupyter-notebook', 3],
  ['jupyterlab', 1],
] as const) {
  await t.test(`in ${ide}, files get only output, and no result is lost`, async (t) => {
    const session = await user.start(ide)
    const sequences = fc.sample(fc.array(visit, { minLength: 3, maxLength: 3 }), runs(count))
    for (const [at, visits] of sequences.entries()) await play(t, session, `${ide}-${at}`, visits)
    if (!t.passing()) await browser.showFailure(t.name)
  })
}
