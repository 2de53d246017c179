import { createHash } from 'node:crypto'
import { mkdir, readdir, realpath, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { IdeName } from '../../src/config/ide-names.ts'

/** The root of the checkout. This file runs from dist/bench/first-result. */
export const PROJECT = fileURLToPath(new URL('../../..', import.meta.url))

const INSTALL_HUB = join(PROJECT, 'bench/first-result/install-hub.sh')

/** Includes ipywidgets, because Atelier's JupyterLab also loads that extension. */
const HUB_PACKAGES = ['jupyterhub>=6,<7', 'jupyterlab', 'notebook', 'ipykernel', 'ipywidgets']

/** What an administrator sets for a shared JupyterLab: no check for rebuilds, no news, no requests to the internet. */
const LAB_SETTINGS = {
  'etc/jupyter/labconfig/page_config.json': { buildAvailable: false, buildCheck: false },
  'etc/jupyter/jupyter_server_config.json': { LabApp: { extension_manager: 'readonly' } },
  'share/jupyter/lab/settings/overrides.json': {
    '@jupyterlab/apputils-extension:notification': { fetchNews: 'false', checkForUpdates: false },
  },
}

/** Installs missing IDEs with Atelier's installer into the cache of the tests. Returns their folder. */
export async function installIdes(ides: readonly IdeName[]): Promise<string> {
  const { stdout: cache } = await execa('sh', [join(PROJECT, 'test/fixtures/cache.sh')])
  const directory = join(cache, 'ides')
  const settings = [`ides.directory=${directory}`, 'ides.vscode_extensions=[]']
  const command = [join(PROJECT, 'dist/src/main.js'), 'ide', 'install', '--missing', ...ides]
  await execa(process.execPath, [...command, ...settings.flatMap((each) => ['--set', each])])
  return directory
}

/**
 * Installs JupyterHub beside the folder `ides`, with the Python and the package versions of Atelier's Jupyter. pip compiles the
 * byte code. Returns the folder of the environment.
 */
export async function installHub(ides: string): Promise<string> {
  const ours = join(ides, 'jupyter/venv')
  const python = await realpath(join(ours, 'bin/python'))
  const versions = (await packageVersions(ours)).join('\n')
  const recipe = JSON.stringify([python, versions, HUB_PACKAGES, LAB_SETTINGS])
  const hash = createHash('sha256').update(recipe).digest('hex').slice(0, 8)
  const venv = join(dirname(ides), `jupyterhub-${hash}`)
  await execa('flock', [`${venv}.lock`, 'sh', INSTALL_HUB, venv, python, ...HUB_PACKAGES], {
    input: versions,
  })
  for (const [name, content] of Object.entries(LAB_SETTINGS)) {
    await mkdir(dirname(join(venv, name)), { recursive: true })
    await writeFile(join(venv, name), JSON.stringify(content))
  }
  return venv
}

/** Returns `name==version` for each package of an environment. */
async function packageVersions(venv: string): Promise<readonly string[]> {
  const [python = ''] = await readdir(join(venv, 'lib'))
  const names = await readdir(join(venv, 'lib', python, 'site-packages'))
  return names
    .filter((name) => name.endsWith('.dist-info'))
    .map((name) => name.replace(/-([^-]+)\.dist-info$/, '==$1'))
    .toSorted()
}
