import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { BuiltInIde } from '../../config/ide-names.ts'
import type { IdeFamily } from '../install/installed.ts'

/** A folder of a build whose files browsers load. */
export interface StaticFolder {
  /** The folder, relative to the build. */
  readonly path: string
  readonly ides: readonly BuiltInIde[]
  /** Returns whether browsers load a file, or any file below a folder. The default is true. */
  readonly includes?: (name: string) => boolean
  /** Returns the files that the IDEs load at their start. `names` are all files below `directory`. */
  start(directory: string, names: readonly string[]): Promise<readonly string[]>
}

export async function staticFolders(
  build: string,
  family: IdeFamily,
): Promise<readonly StaticFolder[]> {
  if (family === 'jupyter') return jupyterFolders(build)
  return [family === 'vscode' ? VSCODE : RSTUDIO]
}

/** What VS Code loads for every window, the largest first. */
const VSCODE_START = [
  'out/vs/code/browser/workbench/workbench.js',
  'out/vs/workbench/api/worker/extensionHostWorkerMain.js',
  'out/vs/code/browser/workbench/workbench.css',
  'out/nls.messages.js',
  'out/media/codicon.ttf',
]

/** The folders with VS Code's page, and with the modules for its terminals and colours. */
const VSCODE_PARTS = /^out\/|^node_modules\/(?:$|(?:@xterm|vscode-oniguruma|vscode-textmate)\/)/
/** The server's code, sources and sounds. Webviews stay below their session's address too, with their service worker. */
const VSCODE_OMITTED =
  /\/(?:node|src|typings|headless|webview\/browser\/pre)$|^out\/(?:server-|nls.*\.json$)|\.(?:map|mp3|dll)$/

const VSCODE: StaticFolder = {
  path: 'node_modules/code-server/lib/vscode',
  ides: ['vscode'],
  includes: (name) => VSCODE_PARTS.test(`${name}/`) && !VSCODE_OMITTED.test(name),
  start: async (_directory, names) => VSCODE_START.filter((name) => names.includes(name)),
}

const RSTUDIO: StaticFolder = {
  path: 'env/lib/rstudio/www',
  ides: ['rstudio'],
  includes: (name) => !name.endsWith('.map'),
  async start(directory, names) {
    // The page names some files, and GWT's loader names the program by its hash.
    const texts = ['index.htm', 'rstudio/rstudio.nocache.js'].map((name) =>
      readFile(join(directory, name), 'utf8').catch(() => ''),
    )
    const text = (await Promise.all(texts)).join()
    const isProgram = (name: string) =>
      text.includes(/^rstudio\/(\w{32})\.cache\.js$/.exec(name)?.[1] ?? '\0')
    const isNamed = (name: string) => /\.(?:js|css)$/.test(name) && text.includes(`${name}"`)
    return [...names.filter(isProgram), ...names.filter(isNamed)]
  },
}

async function jupyterFolders(build: string): Promise<readonly StaticFolder[]> {
  const below = async (folders: readonly string[], rest = '') => {
    const lists = await Promise.all(
      folders.map((folder) => readdir(join(build, folder)).catch(() => [])),
    )
    return folders.flatMap((folder, at) =>
      (lists[at] ?? []).map((name) => join(folder, name, rest)),
    )
  }
  const prefixes = ['venv', ...(await below(['environments']))]
  const entries = await below(prefixes.map((prefix) => join(prefix, 'share/jupyter/labextensions')))
  const isScope = (path: string) => /\/@[^/]+$/.test(path)
  const extensions = [
    ...entries.filter((path) => !isScope(path)),
    ...(await below(entries.filter(isScope))),
  ]
  const notebooks = await below(['venv/lib'], 'site-packages/notebook/static')
  const folders = (paths: readonly string[], ides: readonly BuiltInIde[]) =>
    paths.map((path) => ({ path, ides, start: webpackStart }))
  return [
    ...folders(['venv/share/jupyter/lab/static'], ['jupyterlab']),
    ...folders(notebooks, ['jupyter-notebook']),
    ...folders(extensions, ['jupyterlab', 'jupyter-notebook']),
  ]
}

/** A script that webpack has built: its chunk, and the hash that its address repeats as a query. */
const CHUNK = /^(?:static\/)?(\w+)\.([0-9a-f]+)\.js$/
const ENTRIES = new Set(['main', 'remoteEntry'])

/**
 * Returns the entry script and the chunks that it names. JupyterLab 4.7 loads three quarters of these bytes at its
 * start. The others are for the first documents.
 */
async function webpackStart(directory: string, names: readonly string[]): Promise<string[]> {
  const scripts = names.flatMap((name) => {
    const [, chunk, hash] = CHUNK.exec(name) ?? []
    if (chunk === undefined) return []
    return [{ name, chunk, address: chunk === 'remoteEntry' ? name : `${name}?v=${hash}` }]
  })
  const entry = scripts.find(({ chunk }) => ENTRIES.has(chunk))
  if (entry === undefined) return []
  const text = await readFile(join(directory, entry.name), 'utf8')
  const named = new Set([...text.matchAll(/\.e\("?(\w+)"?\)/g)].map(([, chunk]) => chunk))
  const core = scripts.filter(({ chunk }) => chunk.endsWith('_core'))
  const chunks = scripts.filter(({ chunk }) => named.has(chunk))
  return [...new Set([...core, entry, ...chunks].map(({ address }) => address))]
}
