import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { listProcesses } from '../../../src/launcher/plugins/kit/processes.ts'
import { buildIn } from '../../../src/ides/install/family.ts'
import { familyPaths, type IdeFamily } from '../../../src/ides/install/installed.ts'
import { tryJupyter } from '../../../src/ides/jupyter/try-jupyter.ts'
import { tryRStudio } from '../../../src/ides/rstudio/try-rstudio.ts'
import { tryVsCode } from '../../../src/ides/vscode/try-vscode.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { BUILT_PROGRAM } from '../../fixtures/cluster.ts'
import { until } from '../../fixtures/until.ts'
import { options } from '../../ides/fixtures/build.ts'
import { CACHE } from '../../ides/fixtures/running-ide.ts'

/** Makes a build from links to the files of the real one. `replaced` has the text of scripts that take a file's place. */
async function likeRealBuild(t: Test, family: IdeFamily, replaced: Record<string, string> = {}) {
  const ides = await dataDirectory(t)
  const directory = join(ides, 'build')
  const mirror = (folder: string) => {
    mkdirSync(join(directory, folder))
    for (const name of readdirSync(join(CACHE, family, folder))) {
      const path = join(folder, name)
      const text = replaced[path]
      if (text !== undefined) writeFileSync(join(directory, path), text, { mode: 0o755 })
      else if (Object.keys(replaced).some((each) => each.startsWith(`${path}/`))) mirror(path)
      else symlinkSync(join(CACHE, family, path), join(directory, path))
    }
  }
  mirror('')
  return buildIn(directory, options(ides), familyPaths(ides, family))
}

/** Checks that a trial has left neither files nor processes. */
async function leftNothing(t: Test, { directory }: { directory: string }) {
  t.strictSame(
    readdirSync(dirname(directory)).filter((name) => !name.endsWith('.log')),
    ['build'],
  )
  const variables = (pid: number) => {
    try {
      return readFileSync(`/proc/${pid}/environ`, 'utf8')
    } catch {
      return ''
    }
  }
  await until(() => !listProcesses().some(({ pid }) => variables(pid).includes(`${directory}-`)))
}

const tryRStudioOfCheckout = (build: Parameters<typeof tryRStudio>[0]) =>
  tryRStudio(build, { node: process.execPath, script: BUILT_PROGRAM })

for (const [family, tryOut] of [
  ['jupyter', tryJupyter],
  ['vscode', tryVsCode],
  ['rstudio', tryRStudioOfCheckout],
] as const) {
  t.test(`the real build of ${family} passes its trial, which leaves nothing behind`, async (t) => {
    const build = await likeRealBuild(t, family)
    await t.resolves(tryOut(build))
    await leftNothing(t, build)
  })
}

t.test('a Jupyter that starts but cannot read its settings fails', async (t) => {
  const program = `#!${join(CACHE, 'jupyter/venv/bin/python')}
from jupyterlab_server.settings_handler import SettingsHandler
from jupyterlab.labapp import main
SettingsHandler.get = lambda *_, **__: 1 / 0
main()
`
  const build = await likeRealBuild(t, 'jupyter', { 'venv/bin/jupyter-lab': program })
  await t.rejects(tryJupyter(build), {
    message: 'JupyterLab responded to /lab/api/settings with 500.',
  })
  await leftNothing(t, build)
})

t.test('a VS Code that ends at once fails with its output', async (t) => {
  const node = '#!/bin/sh\necho "GLIBC_2.99 not found" >&2; exit 1\n'
  const build = await likeRealBuild(t, 'vscode', { 'node/bin/node': node })
  await t.rejects(tryVsCode(build), { name: 'CommandFailed', output: /GLIBC_2\.99 not found/ })
  await leftNothing(t, build)
})

t.test('an RStudio that serves its page but cannot start R fails', async (t) => {
  const rsession = '#!/bin/sh\nexit 127\n'
  const build = await likeRealBuild(t, 'rstudio', { 'env/lib/rstudio/bin/rsession': rsession })
  await t.rejects(tryRStudioOfCheckout(build), {
    message: /^R did not start.*R has ended unexpectedly/,
  })
  await leftNothing(t, build)
})
