import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { openTerminal as openVsCodeTerminal } from '../../browser/vscode-terminal.ts'
import { signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { openTerminal } from '../../fixtures/jobs/job-from-session.ts'
import { jobNow, submit } from '../../fixtures/jobs/jobs.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { endSession } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'
import { shortDirectory } from '../../launcher/service/fixtures/launcher-fixture.ts'
import { startNotebookUser } from '../notebooks/notebook-user.ts'
import { SOFTWARE, startSite } from './slurm-site.ts'

const PYTHON = `${SOFTWARE}/python`
/** Writes what it finds into the file `~/found/$1`. */
const PROBE = `mkdir -p ~/found
{ python -c 'import sys, sitepkg; print(sys.prefix)'; sitetool; sitedep; } >~/found/.$1 2>&1
mv ~/found/.$1 ~/found/$1
`

/** Writes the module `sitepy/1` as EasyBuild does: it sets PYTHONPATH, and adds the commands of a dependency. */
function writeModule(folder: string): void {
  const files = {
    'lib/sitepkg.py': '',
    'bin/sitedep': '#!/bin/sh\necho dependency\n',
    'bin/sitetool': `#!${PYTHON}/bin/python3\nimport sitepkg; print("tool")\n`,
    'sitepy/1.lua': `prepend_path("PATH", "${PYTHON}/bin") prepend_path("PATH", "${folder}/bin")
      prepend_path("PYTHONPATH", "${folder}/lib")`,
  }
  for (const name of ['lib', 'bin', 'sitepy']) mkdirSync(join(folder, name), { recursive: true })
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, name), text, { mode: 0o755 })
}

t.test("every way to run code has the chosen Python's module", async (t) => {
  const modules = join(shortDirectory(t), 'modules')
  writeModule(modules)
  const { cluster } = await startSite(t)
  const { user, home, write, writeNotebook, browser } = await startNotebookUser(t, [
    cluster('Site'),
    'python.modules=["sitepy/1"]',
  ])
  // The node lists the versions with the user's login, and has no Lmod of its own.
  const lmod = `. ${SOFTWARE}/tools/lmod/lmod/init/profile\nexport MODULEPATH=${modules}\n`
  await write('.bash_profile', lmod)
  await write('probe.sh', PROBE)
  const laptop = await signedInLaptop(t, user)
  const choice = { cluster: 'Site', python: 'module:sitepy/1' }
  const probe = (name: string) => `bash ~/probe.sh ${name}`
  const inPython = (name: string) => `import os; os.system("${probe(name)}")`
  const hasRun = (name: string) => existsSync(join(home, 'found', name))
  const check = async (name: string, run: (name: string) => unknown) => {
    await run(name)
    await until(() => hasRun(name))
    t.equal(readFileSync(join(home, 'found', name), 'utf8'), `${PYTHON}\ntool\ndependency\n`, name)
  }
  const start = async (ide: string) => {
    const session = await user.start(ide, 'Active', { ...choice, name: ide })
    await check(`${ide}-ssh-command`, (name) =>
      laptop.output(`atelier ssh ${ide} -- '${probe(name)}'`),
    )
    await check(`${ide}-ssh-shell`, (name) =>
      laptop.start(`atelier ssh -t ${ide}`).type(`${probe(name)}; exit\n`),
    )
    return session
  }
  const runJob = async (file: string, ...args: string[]) => {
    const { id } = await submit(user, { ...choice, script: join(home, file), args })
    const { exitCode, reason } = await until(async () => {
      const job = await jobNow(user, id)
      return job.endedAt !== null && job
    })
    if (exitCode !== 0) throw new Error(`${file} has failed: ${reason}`)
  }

  await check('shell-job', (name) => runJob('probe.sh', name))
  await check('notebook-job', async (name) => {
    await writeNotebook('job.ipynb', [inPython(name)])
    await runJob('job.ipynb')
  })

  for (const ide of ['jupyterlab', 'jupyter-notebook']) {
    const session = await start(ide)
    const terminal = await openTerminal(user, session)
    await check(`${ide}-terminal`, (name) => terminal.type(probe(name)))
    terminal.close()
    const kernel = await startKernel(user, session.url)
    await check(`${ide}-kernel`, (name) => kernel.run(inPython(name)))
    await endSession(user, session)
  }

  const { page } = browser
  const inRStudio = await start('rstudio')
  const rstudio = await RStudioPage.open(page, user, inRStudio)
  await check('rstudio-console', (name) => rstudio.value(`system("${probe(name)}")`))
  await check('rstudio-terminal', (name) => rstudio.inTerminal(probe(name)))
  await endSession(user, inRStudio)

  const inVsCode = await start('vscode')
  await page.goto(user.address + inVsCode.url)
  await openVsCodeTerminal(page)
  await check('vscode-terminal', (name) =>
    // VS Code may still open another view, which takes the focus.
    until(async () => {
      await page.locator('.terminal-wrapper.active textarea.xterm-helper-textarea').focus()
      await page.keyboard.type(`${probe(name)}\n`)
      return until(() => hasRun(name), 20_000).catch(() => false)
    }),
  )
  await endSession(user, inVsCode)

  await endSession(user, await start('ssh'))
})
