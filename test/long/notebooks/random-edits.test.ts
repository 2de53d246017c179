import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import t, { type Test } from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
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

/** `work` waits for the file `go`, and prints a result of its own. The log has a line for each run: its cell and its results. */
const STARTUP = `
import os, time, uuid
def log(text):
    with open('log', 'a') as file: file.write(text)
def work(number):
    while not os.path.exists('go'): time.sleep(0.02)
    result = f'result-{uuid.uuid4().hex[:8]}'
    print(f'work({number}) {result}')
    log(' ' + result)
get_ipython().events.register('pre_run_cell', lambda info: log(f'\\n{info.cell_id}'))
`

/** Each sequence has all operations, and further runs. */
const DECK = [
  ...OPERATIONS,
  'run',
  'run',
  'run',
  'run',
  'runAll',
  'runAll',
  'split',
  'undo',
  'save',
] as const
const STEPS = 6

/** What a user does between opening a notebook and leaving it. */
interface Visit {
  readonly steps: readonly { operation: (typeof DECK)[number]; at: number }[]
  /** The cells end only after the page is gone. */
  readonly isSlow: boolean
  readonly end: 'reload' | 'leave'
  readonly choice: string
}

const visit = fc.record({
  cells: fc.array(fc.nat(5), { minLength: STEPS, maxLength: STEPS }),
  isSlow: fc.boolean(),
  end: fc.constantFrom('reload', 'leave'),
  choice: fc.constantFrom('Open unsaved version', 'Discard unsaved version'),
})
const sequence = fc
  .tuple(
    fc.shuffledSubarray([...DECK], { minLength: DECK.length }),
    fc.tuple(visit, visit, visit, visit),
  )
  .map(([deck, visits]) =>
    visits.map(({ cells, choice, ...rest }, number): Visit => ({
      ...rest,
      steps: deck
        .slice(number * STEPS, (number + 1) * STEPS)
        .map((operation, at) => ({ operation, at: cells[at] ?? 0 })),
      choice: number === visits.length - 1 ? 'Keep both' : choice,
    })),
  )

interface Cell {
  readonly cell_type: string
  readonly source: string | string[]
}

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
            getLine(line: number): string
            setCursorPosition(at: object): void
            replaceSelection(text: string): void
          } | null
        }
        model: { toJSON(): { cells: Cell[] } }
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

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

const textOf = (path: string) => readFileSync(join(home, path), 'utf8')
const cellsOf = (path: string) => (JSON.parse(textOf(path)) as { cells: Cell[] }).cells
/** Returns the types and sources of cells, without the empty ones at the end. */
function codeOf(cells: readonly Cell[]): string {
  const all = cells.map(({ cell_type: type, source }) => [type, [source].flat().join('')])
  return JSON.stringify(all.slice(0, all.findLastIndex(([, source]) => source !== '') + 1))
}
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
      const { editor } = content.activeCell
      editor?.setCursorPosition({ line: 0, column: given.text ? 0 : editor.getLine(0).length })
      if (given.text) return editor?.replaceSelection(given.text)
      if (!given.command) return context.save()
      const done = jupyterapp.commands.execute(given.command)
      // A command that runs cells ends with them. It has sent them to the kernel before the next task.
      await (given.command.includes('run') ? new Promise((resolve) => setTimeout(resolve)) : done)
    },
    { at, text, command },
  )
}

/** Waits until the kernel and the session have nothing more to do for this notebook. */
async function untilSettled(session: SessionResponse, path: string): Promise<void> {
  const api = `${session.url}api/atelier`
  await until(async () => {
    const query = `path=${path}&page=test`
    const news = await user.request<{ running: string[] }>(
      'GET',
      `${api}/runs?${query}&hash=&since=0&reason=routine`,
    )
    if (news.body.running.length > 0) return false
    const offers = await user.request<{ isPending: boolean }>('GET', `${api}/unsaved?${query}`)
    return !offers.body.isPending
  })
}

async function play(t: Test, session: SessionResponse, folder: string, visits: readonly Visit[]) {
  const path = `${folder}/${folder}.ipynb`
  const saved = JSON.stringify([{ output_type: 'stream', name: 'stdout', text: 'saved' }])
  const sources = ['work(1)\nwork(2)', 'work(3)', 'work(4)\nwork(5)']
  await write(path, notebookText(sources).replaceAll('"outputs":[]', `"outputs":${saved}`))
  const notebook = new NotebookPage(await browser.context.newPage())
  const { page } = notebook
  page.on('dialog', (dialog) => void dialog.accept())
  await notebook.open(user, session, path)
  let number = 10
  const read = () => ({
    text: textOf(path),
    code: codeOf(cellsOf(path)),
    cells: storedCells(home, path),
  })

  for (const { steps, isSlow, end, choice } of visits) {
    await shell(`cd ${folder} && : >log && ${isSlow ? 'rm -f' : 'touch'} go`)
    let file = read()
    let [hasSavedRun, hasRun] = [false, false]
    for (const each of steps) {
      const isRun = each.operation.startsWith('run')
      hasSavedRun ||= isRun && codeOf(await cellsIn(page)) === file.code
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
      file = read()
      hasSavedRun = hasRun
    }
    const last = await cellsIn(page)
    await (end === 'reload' ? page.reload({ waitUntil: 'commit' }) : page.goto('about:blank'))
    if (codeOf(last) !== file.code) {
      // Results of cells that were removed while they ran follow the cells of the page.
      const hasPage = (version: string) =>
        codeOf(cellsOf(version).slice(0, last.length)) === codeOf(last)
      await until(() => unsavedVersions(home, path).some(hasPage))
    }
    await write(`${folder}/go`, '')
    await untilSettled(session, path)

    const cells = storedCells(home, path)
    const versions = unsavedVersions(home, path)
    const what = `${steps.map(({ operation, at }) => `${operation} ${at}`).join(', ')}, ${end}`
    t.equal(read().code, file.code, `the file has the saved code after ${what}`)
    if (!hasSavedRun) t.equal(textOf(path), file.text, 'and is unchanged')
    t.strictSame(
      cells.filter((cell, at) => cell.text !== file.cells[at]?.text && !isOutputOf(cell)),
      [],
      'new output is that of its code',
    )
    const kept = resultsIn([path, ...versions].map(textOf).join(''))
    // A cell that ran twice keeps its later result. Users may have removed results that they have seen.
    const lastRuns = new Map(
      textOf(`${folder}/log`)
        .split('\n')
        .map((line) => [line.split(' ')[0], line]),
    )
    const results = resultsIn(JSON.stringify(isSlow ? [...lastRuns.values()] : last))
    t.strictSame(
      results.filter((result) => !kept.includes(result)),
      [],
      `all ${results.length} results are kept`,
    )

    // Cells that end after a reload may leave a version that the page has not seen.
    await notebook.open(user, session, path)
    if (versions.length === 0) continue
    const answered = page.waitForResponse(
      (each) => each.url().includes('atelier/unsaved') && each.request().method() === 'POST',
    )
    const version = codeOf(cellsOf(versions[0] ?? ''))
    await recoveryDialog(page).getByText(choice).click()
    await answered
    if (choice.startsWith('Open')) await until(async () => codeOf(await cellsIn(page)) === version)
    if (choice !== 'Keep both') continue
    t.strictSame(
      codeOf(cellsOf(`${folder}/${folder}-unsaved.ipynb`)),
      version,
      'a second notebook has that version',
    )
  }
  await page.goto('about:blank')
  await page.close()
}

/** Returns whether the cell has what its code prints, up to an error. */
function isOutputOf({ source, text }: StoredCell): boolean {
  const printed = text.match(/work\(\d+\)/g) ?? []
  const calls = source.match(/work\(\d+\)/g) ?? []
  return (
    (text.includes('Error') ? calls.slice(0, printed.length) : calls).join() === printed.join() &&
    (text !== '' || calls.length === 0)
  )
}

const sequences = await fc.sample(sequence, { numRuns: runs(3) })
for (const [number, ide] of (['jupyter-notebook', 'jupyterlab'] as const).entries()) {
  await t.test(`in ${ide}, files get only output, and no result is lost`, async (t) => {
    const session = await user.start(ide)
    for (const [at, visits] of sequences.entries()) {
      if (at % 2 === number) await play(t, session, `${ide}-${at}`, visits)
    }
  })
}

await t.test('an earlier result that "Undo" brings back is kept', async (t) => {
  const visitWith = (end: Visit['end'], text: string): Visit => ({
    steps: text.split(', ').map((step) => {
      const [operation, at] = step.split(' ')
      return { operation: operation as (typeof DECK)[number], at: Number(at) }
    }),
    isSlow: false,
    end,
    choice: 'Open unsaved version',
  })
  await play(t, await user.start('jupyter-notebook'), 'undone', [
    visitWith('leave', 'paste 0, split 2, undo 1, runAll 2, merge 5, delete 3'),
    visitWith('reload', 'run 0, run 2, run 3, save 2, undo 0, move 5'),
  ])
})
