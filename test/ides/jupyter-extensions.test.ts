import { execFileSync } from 'node:child_process'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { write } from './fixtures/home-jobs.ts'
import { asUser, makeHome, PREFIX, startIde } from './fixtures/running-ide.ts'

const home = makeHome(t)
const run = (program: string, ...args: string[]) =>
  execFileSync(program, args, { cwd: home, ...asUser })

function writeJson(path: string, content: object): void {
  run('mkdir', '-p', dirname(path))
  write(home, path, JSON.stringify(content))
}

/** Installs the files of a front-end extension into the environment of the project. */
function install(name: string, packageName: string, more: object = {}): void {
  const folder = `project/.venv/share/jupyter/labextensions/${name}`
  const jupyterlab = { _build: { load: 'install.json' }, ...more }
  writeJson(`${folder}/package.json`, { name, version: '1.0.0', jupyterlab })
  writeJson(`${folder}/install.json`, { packageName })
}

run('/usr/bin/python3', '-m', 'venv', '--without-pip', 'project/.venv')
writeJson('.local/share/jupyter/kernels/project/kernel.json', {
  argv: [join(home, 'project/.venv/bin/python')],
  display_name: 'Project',
})
// Both describe themselves as the real packages do.
install('@jupyter-lsp/jupyterlab-lsp', 'jupyterlab-lsp', {
  discovery: { server: { base: { name: 'jupyterlab-lsp' } } },
})
install('dask-labextension', 'dask_labextension')
writeJson('project/.venv/etc/jupyter/jupyter_server_config.d/dask_labextension.json', {
  ServerApp: { jpserver_extensions: { dask_labextension: true } },
})

/** Starts a session in this folder, and returns what its page says about the extensions of the project. */
async function start(t: Test, folder: string) {
  const running = await startIde(t, 'jupyterlab', { home, folder })
  const { body } = await running.ask('GET', `${PREFIX}/lab`)
  const [, config = ''] = /id="jupyter-config-data".*?>(.*?)<\/script>/s.exec(body) ?? []
  const told: { ignored: string[]; extensions: string[] } = JSON.parse(JSON.parse(config).atelier)
  const loaded = told.extensions.filter((name) => /lsp|dask/.test(name))
  return { running, ignored: told.ignored, loaded }
}

t.test('a page loads only extensions whose server part is there', async (t) => {
  const { ignored, loaded } = await start(t, join(home, 'project'))
  t.strictSame(loaded, ['@jupyter-lsp/jupyterlab-lsp'])
  t.strictSame(ignored, [
    'Ignored the extension dask-labextension in ~/project/.venv: It needs dask_labextension in the Jupyter server. An administrator can add the package to ides.jupyter_packages.',
  ])
})

t.test("a session in another folder is not bothered by a project's extension", async (t) => {
  const { running, ignored, loaded } = await start(t, home)
  t.strictSame({ ignored, loaded }, { ignored: [], loaded: ['@jupyter-lsp/jupyterlab-lsp'] })

  const { body } = await running.ask('GET', `${PREFIX}/git-pull`)
  t.match(body, /needs nbgitpuller.*ides\.jupyter_packages/, 'a link names what the server lacks')
})
