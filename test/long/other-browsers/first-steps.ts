import { existsSync } from 'node:fs'
import { chown, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Test } from 'tap'
import { blocksOf, pageNamed } from '../../docs/fixtures/pages.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { until } from '../../fixtures/until.ts'
import { notebookText } from '../notebooks/notebook-user.ts'
import type { Driver } from './driver.ts'
import { Person } from './person.ts'

const WORKBOOK = fileURLToPath(new URL('../../web/files/samples/libreoffice.xlsx', import.meta.url))
const [CODE = '', COMMANDS = ''] = blocksOf(pageNamed('first-session.md')).map(({ text }) => text)
const EDITOR = '.jp-CodeCell .cm-content'
const OUTPUT = '.jp-OutputArea-output'
const PICTURE = '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>'
const FILES = {
  'where.sh': 'echo "in $PWD"',
  'ready.ipynb': notebookText(['print(7 * 8)']),
  'plot.svg': PICTURE,
  'report.html': `<img src="data:image/svg+xml,${encodeURIComponent(PICTURE)}"><img src="plot.svg">`,
}

/** A new user who has signed in with a browser, and has FILES in `~/study`. */
export interface Visit {
  readonly person: Person
  readonly address: string
  readonly study: string
  /** Runs a subtest in one tab that shows the home page. Saves a picture if it fails, or with ATELIER_TEST_SCREENSHOTS. */
  readonly step: (title: string, run: (t: Test) => Promise<void>) => Promise<unknown>
}

/** Starts an Atelier and a browser, and signs in. */
export async function visit(t: Test, start: (t: Test) => Promise<Driver>): Promise<Visit> {
  const { name, home, uid, gid } = await makeAccount(t)
  const study = join(home, 'study')
  await mkdir(study)
  await chown(study, uid, gid)
  for (const [file, text] of Object.entries(FILES)) {
    await writeFile(join(study, file), text)
    await chown(join(study, file), uid, gid)
  }
  const { address, signInLink } = await startTestAtelier(t, [`launcher.user="${name}"`])
  const person = new Person(await start(t))
  await person.openTab(signInLink)
  await person.waitFor('button', 'New session')
  const step: Visit['step'] = (title, run) =>
    t.test(title, async (t) => {
      const picture = () => person.screenshot(`${start.name} ${title}`)
      await person.keepOnly(await person.openTab(address))
      await person.value('performance.setResourceTimingBufferSize(10000)')
      await run(t).catch(async (error: unknown) => {
        await picture().catch(() => undefined)
        throw error
      })
      if (process.env['ATELIER_TEST_SCREENSHOTS'] !== undefined) await picture()
    })
  return { person, address, study, step }
}

/** Follows docs/first-steps/first-session.md, and then uses the page Files and each other IDE. */
export async function takeFirstSteps({ person, address, study, step }: Visit): Promise<void> {
  const fillPath = async (label: string, path: string) => {
    await person.fill(label, path)
    // The dialog looks up the home directory when it opens.
    await person.until(`performance.getEntriesByName(origin + '/api/v1/me/home').length`)
  }
  const startSession = async (ide: string, name: string) => {
    await person.click('button', 'New session')
    await person.click('[role=dialog] label:has([name=ide])', ide)
    await fillPath('Folder (optional)', '~/study')
    await person.fill('Name (optional)', name)
    await person.click('button', 'Start session')
  }
  const menu = async (...names: readonly string[]) => {
    for (const [at, name] of names.entries()) {
      await person.click(at === 0 ? '.lm-MenuBar-itemLabel' : '.lm-Menu-itemLabel', name)
    }
  }
  const runLastCell = async (code: string, printed: string) => {
    await person.waitFor('.jp-Notebook-ExecutionIndicator[data-status="idle"]')
    const run = async () => {
      await person.click(EDITOR)
      await person.press('Control', 'a')
      await person.type(code)
      await person.press('Shift', '\n')
    }
    await person.repeat(run, OUTPUT, printed)
  }
  const saved = () => readFile(join(study, 'Untitled.ipynb'), 'utf8')

  await step('a notebook in ~/study keeps its variables after its tab was closed', async (t) => {
    await startSession('JupyterLab', 'thesis')
    await person.click('.jp-LauncherCard[data-category="Notebook"][title^="Python"]')
    await runLastCell(CODE.trim(), '42')
    await person.press('Control', 's')
    await person.click('button', 'Rename and Save')
    await until(async () => (await saved()).includes('"42\\n"'))
    await person.keepOnly(await person.openTab(address))
    await person.follow(() => person.click('a', 'Open thesis'))
    await person.until(`document.querySelectorAll('${EDITOR}').length > 1`)
    await runLastCell('answer + 1', '43')
    t.ok(await person.sees(OUTPUT, '42'))
  })

  await step('the cell that was not saved comes back as an unsaved version', async (t) => {
    await person.follow(() => person.click('a', 'Open thesis'))
    await person.waitFor('.atelier-recovery', 'answer + 1')
    t.notMatch(await saved(), 'answer + 1')
    await person.click('button', 'Open unsaved version')
    await person.waitFor(OUTPUT, '43')
    await person.click('.jp-NotebookPanel-toolbar [data-command="docmanager:save"]')
    await until(async () => (await saved()).includes('answer + 1'))
  })

  await step('a job from a terminal of JupyterLab shows its output', async (t) => {
    await person.follow(() => person.click('a', 'Open thesis'))
    await person.waitFor('.jp-Notebook-ExecutionIndicator[data-status="idle"]')
    await menu('File', 'New', 'Terminal')
    await typeInTerminal(person, '.jp-Terminal', join(study, 'of-jupyter'))
    await person.type(COMMANDS)
    await person.follow(() => menu('Atelier', 'My Sessions'))
    await person.click('nav a', 'Jobs')
    await person.click('a', 'hello.py')
    await person.waitFor('main', 'Hello from a job')
    await person.waitFor('main', 'Finished')
    t.match(await person.value('location.pathname'), /^\/jobs\/\w+$/)
  })

  await step('a report in its own tab has no origin, and shows its pictures', async (t) => {
    await person.waitFor('a', 'Open thesis')
    const session = await person.value<string>(
      `document.querySelector('[aria-label="Open thesis"]').href`,
    )
    await person.driver.navigate(session.replace(/(\/s\/\w+).*/, '$1/files/study/report.html'))
    await person.until(`document.readyState === 'complete'`)
    t.strictSame(
      await person.value('[origin, ...[...document.images].map((each) => each.naturalWidth)]'),
      ['null', 9, 9],
    )
  })

  await step('the session stops, and offers to start again', async (t) => {
    await person.click('button', 'Stop thesis')
    await person.click('[role=dialog] button', 'Stop')
    await person.waitFor('button', 'Start again thesis')
    t.ok(await person.sees('[aria-label=thesis]', 'Stopped'))
  })

  await step('a job from the dialog runs a script in ~/study', async (t) => {
    await person.click('nav a', 'Jobs')
    await person.click('button', 'New job')
    await fillPath('Script or notebook', '~/study/where.sh')
    await person.click('[role=dialog] button[type=submit]')
    await person.waitFor('main', `in ${study}`)
    t.match(await person.value('location.pathname'), /^\/jobs\/\w+$/)
  })

  await step('the page Files uploads a workbook and shows it', async (t) => {
    await person.click('nav a', 'Files')
    await person.click('main a', 'study')
    await person.waitFor('main a', 'where.sh')
    await person.driver.chooseFile('[aria-label="Files to upload"]', WORKBOOK)
    await person.click('main a', 'libreoffice.xlsx')
    await person.waitFor('td', 'Freitag, 1. März 2024')
    t.ok((await readFile(join(study, 'libreoffice.xlsx'))).equals(await readFile(WORKBOOK)))
    await person.value(`document.querySelector('main select').focus()`)
    await person.type('R')
    await person.waitFor('tbody th', '5hidden')
    t.notOk(await person.sees('td', 'stale'))
  })

  await step('Jupyter Notebook runs a cell', async (t) => {
    await startSession('Jupyter Notebook', 'classic')
    await person.waitFor('.jp-DirListing-item', 'ready.ipynb')
    await person.driver.navigate(
      await person.value(`location.href.replace('/tree/study', '/notebooks/study/ready.ipynb')`),
    )
    await person.waitFor('.jp-Toolbar-kernelName', 'Python')
    await person.click('.jp-CodeCell .cm-content')
    await person.repeat(() => person.press('Control', '\n'), OUTPUT, '56')
    t.ok(await person.sees('.lm-MenuBar-itemLabel', 'Atelier'))
  })

  await step('RStudio computes and draws', async (t) => {
    await startSession('RStudio', 'models')
    await person.waitFor('#rstudio_console_output', 'R version')
    const enter = async () => {
      await person.click('#rstudio_console_input')
      await person.type('plot(1:3); cat(basename(getwd()), 8 * 9)\n')
    }
    await person.repeat(enter, '#rstudio_console_output', 'study 72')
    const plot = `document.querySelector('#rstudio_plot_image_frame').contentDocument.images[0]`
    t.ok(await person.until(`${plot}.src.includes('/graphics/') && ${plot}.naturalWidth > 1`))
  })

  await step('VS Code has a terminal, and saves a file', async (t) => {
    await startSession('VS Code', 'code')
    await person.click('.explorer-folders-view .monaco-list-row', 'where.sh')
    await person.click('.editor-instance .view-lines', 'echo')
    await person.type(' # edited')
    await person.press('Control', 's')
    await until(async () => (await readFile(join(study, 'where.sh'), 'utf8')).includes('# edited'))
    const terminal = '.terminal-wrapper.active .xterm'
    await person.repeat(() => person.press('Control', '`'), terminal)
    await typeInTerminal(person, terminal, join(study, 'of-vscode'))
    await person.waitFor('.terminal-wrapper.active .codicon-terminal-decoration-success')
    t.ok(await person.sees('.statusbar-item', 'Atelier'))
  })
}

/** Types a command that creates a file until the file exists. A terminal that draws with WebGL has no text to wait for. */
async function typeInTerminal(person: Person, terminal: string, file: string): Promise<void> {
  await until(async () => {
    await person.click(terminal)
    await person.type(`touch ${file}\n`)
    return until(() => existsSync(file), 10_000).catch(() => false)
  })
}
