import { readdirSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { programText, shellWords } from '../../../system/program-text.ts'
import type { Probe } from '../../ide.ts'
import { compact } from '../../page-scripts.ts'

const PACKAGE = 'atelier_output'
const MODULES = readdirSync(new URL('.', import.meta.url)).filter(
  (name) => name.endsWith('.py') && name !== 'jupyter_server_config.py',
)
const SCRIPTS = ['followed-run.js', 'draft.js', 'recovery-dialog.js', 'page.js', 'plugin.js']
const EXTENSION = 'atelier-output'

const python = (name: string) => programText(new URL(name, import.meta.url))

const script = (name: string) => compact(readFileSync(new URL(name, import.meta.url), 'utf8'))

/** The extensions of the server and of its pages, by their paths in a folder that Jupyter searches for both. */
const FILES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(MODULES.map((name) => [`python/${PACKAGE}/${name}`, python(name)])),
  'jupyter_server_config.py': python('jupyter_server_config.py'),
  [`jupyter_server_config.d/${EXTENSION}.json`]: JSON.stringify({
    ServerApp: { jpserver_extensions: { [`${PACKAGE}.keeper`]: true } },
  }),
  [`labextensions/${EXTENSION}/package.json`]: JSON.stringify({
    name: EXTENSION,
    version: '1.0.0',
    description: 'Shows the output that arrived while the page was closed',
    jupyterlab: { extension: true, _build: { load: 'static/page.js', extension: './extension' } },
  }),
  [`labextensions/${EXTENSION}/static/page.js`]: `(() => {${SCRIPTS.map(script).join('')}})()`,
}

/**
 * The variables for kept-output.sh. The files travel in the environment, because the Launcher repeats the arguments of a
 * job in each report about it. Linux allows 128 KiB for a variable.
 */
export const KEPT_OUTPUT_ENVIRONMENT = {
  ATELIER_OUTPUT_FOLDERS: shellWords([...new Set(Object.keys(FILES).map((path) => dirname(path)))]),
  ATELIER_OUTPUT_FILES: shellWords(Object.entries(FILES).flat()),
}

/** Returns whether Jupyter holds output that no file can take, or null if it lacks the extension. */
export async function hasUnsavedOutput(probe: Probe, prefix: string, signal: AbortSignal) {
  const { status, body } = await probe(`${prefix}/api/atelier/stuck`, signal)
  return status === 404 ? null : body === 'true'
}
