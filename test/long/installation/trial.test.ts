import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { listProcesses } from '../../../src/launcher/plugins/kit/processes.ts'
import { tryJupyter } from '../../../src/ides/jupyter/try-jupyter.ts'
import { tryVsCode } from '../../../src/ides/vscode/try-vscode.ts'
import { until } from '../../fixtures/until.ts'
import { CACHE } from '../../ides/fixtures/running-ide.ts'
import { lacks, likeRealBuild, tryRStudioOfCheckout } from '../../ides/fixtures/trial-build.ts'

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

/** Tries a build whose JupyterLab runs this code before it starts. */
async function tryJupyterWith(t: Test, code: string): Promise<void> {
  const program = `#!${CACHE}/jupyter/venv/bin/python\n${code}\nfrom jupyterlab.labapp import main\nmain()\n`
  await tryJupyter(await likeRealBuild(t, 'jupyter', { 'venv/bin/jupyter-lab': program }))
}

for (const [protection, code] of Object.entries({
  'shared folders': `from jupyter_server.services.contents.filecheckpoints import *
AsyncFileCheckpoints.checkpoint_path = FileCheckpoints.checkpoint_path`,
  'kept output': `from jupyter_server.services.kernels.websocket import KernelWebsocketHandler
from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection
KernelWebsocketHandler.kernel_websocket_connection_class = ZMQChannelsWebsocketConnection`,
})) {
  t.test(`the trial refuses a Jupyter that bypasses the code for ${protection}`, async (t) => {
    await t.rejects(tryJupyterWith(t, code), { message: lacks(protection) })
  })
}

t.test(
  'the trial accepts a Jupyter in which real-time collaboration saves notebooks',
  async (t) => {
    const code =
      'import sys\nsys.argv.append("--ServerApp.jpserver_extensions=jupyter_server_ydoc=True")'
    await t.resolves(tryJupyterWith(t, code))
  },
)

t.test(
  'the trial refuses an RStudio that has its settings and notes in other places',
  async (t) => {
    const path = 'env/lib/rstudio/bin/rsession'
    const rsession = `#!/bin/sh
XDG_CONFIG_DIRS=/nonexistent RSTUDIO_DATA_HOME=$HOME/other LD_PRELOAD=$ATELIER_PRELOAD exec ${CACHE}/rstudio/${path} "$@"`
    await t.rejects(tryRStudioOfCheckout(await likeRealBuild(t, 'rstudio', { [path]: rsession })), {
      message: lacks('terminals without open ports, trust in shared projects'),
    })
  },
)

t.test('the trial refuses an RStudio whose page has no place for the script', async (t) => {
  const build = await likeRealBuild(t, 'rstudio', { 'env/lib/rstudio/www/index.htm': '<html>' })
  await t.rejects(tryRStudioOfCheckout(build), { message: lacks('warnings in the page') })
})
