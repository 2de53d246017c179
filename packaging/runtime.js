// Builds the runtime: the folder of the programs with which sessions and jobs start. ARCHITECTURE.md says how they get it.
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { transformSync } from 'esbuild'
import { namedFiles } from '../src/ides/runtime/named-files.ts'

/** The first programs and the Python packages. Each file that a program names with $ATELIER_RUNTIME follows. */
const STARTS = [
  'credentials/keep-fresh.sh',
  'ides/apps/app.sh',
  'ides/apps/published/published.sh',
  'environments/terminal/bashrc.sh',
  'environments/terminal/enter.sh',
  'environments/trust-command.sh',
  'ides/jupyter/atelier_history',
  'ides/jupyter/atelier_jupyter',
  'ides/jupyter/atelier_output',
  'ides/jupyter/jupyter.sh',
  'ides/jupyter/kernel.sh',
  'ides/jupyter/list-kernels.sh',
  'ides/jupyter/terminal.sh',
  'ides/rstudio/rstudio.sh',
  'ides/runtime/start.sh',
  'ides/ssh/ssh-only.sh',
  'ides/vscode/vscode.sh',
  'jobs/scripts/command-job.sh',
  'jobs/scripts/notebook-job.sh',
  'jobs/scripts/python-job.sh',
  'jobs/scripts/r-job.sh',
  'jobs/scripts/report-job.sh',
  'jobs/scripts/shell-job.sh',
]

/**
 * The scripts that consist of several files with one scope. Paths are relative to the script. The exports of `memory.ts`
 * are in the variable `memoryScript`, and it may import only types.
 */
const JOINED = {
  'ides/jupyter/extension.js': [
    '../page-api.js',
    'settings-check.js',
    'user-extensions.js',
    'shared-folders.js',
    'file-changed.js',
    'page/dialogs.ts',
    'page/html-viewer.ts',
    'page/jobs.ts',
    'page/memory.ts',
    'page/paths.ts',
    'page/publish.ts',
    'page/sign-in.ts',
    'page/versions.ts',
    'jupyter-extension.js',
  ],
  'ides/jupyter/kept-output/extension.js': [
    'followed-run.js',
    'draft.js',
    'recovery-dialog.js',
    'page.js',
    'plugin.js',
  ],
  'ides/vscode/extension.js': ['../page-api.js', 'vscode-extension.js', 'vscode-drafts.js'],
  'ides/vscode/server.js': ['static-files.js', 'workspace-trust.js'],
}

/** Writes dist/runtime/<id>/, and its archive dist/src/runtime.json, as src/ides/runtime/archive.ts defines them. */
export function buildRuntime(project) {
  const files = runtimeFiles(join(project, 'src'))
  const archive = JSON.stringify(files)
  const id = createHash('sha256').update(archive).digest('hex').slice(0, 32)
  writeFileSync(join(project, 'dist/src/runtime.json'), archive)
  for (const [path, text] of Object.entries(files)) {
    const file = join(project, 'dist/runtime', id, path)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text, { mode: 0o444 })
  }
}

/** Returns the text of each file by its path, which is the same as below src/, so that a traceback leads to the source. */
function runtimeFiles(sources) {
  const read = (path) => {
    const text = readFileSync(join(sources, path), 'utf8')
    if (!path.endsWith('.ts')) return text
    const globalName = `${basename(path, '.ts').replaceAll(/-(.)/g, (_, first) => first.toUpperCase())}Script`
    return transformSync(text, { loader: 'ts', format: 'iife', globalName }).code
  }
  // Without this file, Node would take the type of the scripts from a folder above, such as /tmp.
  const files = { 'package.json': '{ "type": "commonjs" }\n' }
  // The loop adds paths to this set while it runs.
  const paths = new Set(STARTS)
  for (const path of paths) {
    if (path in JOINED) {
      files[path] = JOINED[path].map((part) => read(join(dirname(path), part))).join('\n')
    } else if (statSync(join(sources, path)).isDirectory()) {
      const names = readdirSync(join(sources, path)).filter((name) => name.endsWith('.py'))
      for (const name of names.toSorted()) paths.add(join(path, name))
    } else {
      files[path] = read(path)
      for (const used of namedFiles(files[path])) paths.add(used)
    }
  }
  return { ...files, 'files.txt': `${Object.keys(files).join('\n')}\n` }
}
