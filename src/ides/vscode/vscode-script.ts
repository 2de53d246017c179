import { readFileSync } from 'node:fs'
import { programText, shellWords, withValues } from '../../system/program-text.ts'
import type { IdeContext } from '../ide.ts'
import { withPageApi } from '../page-scripts.ts'
import { sessionValues } from '../session-values.ts'

const SCRIPT = programText(new URL('vscode.sh', import.meta.url))
const EXTENSION = [
  readFileSync(new URL('vscode-extension.js', import.meta.url), 'utf8'),
  readFileSync(new URL('vscode-drafts.js', import.meta.url), 'utf8'),
].join('\n')
const COPY_EXTENSIONS = readFileSync(new URL('copy-extensions.js', import.meta.url), 'utf8')
const STATIC_FILES = ['static-files.js', 'workspace-trust.js']
  .map((name) => readFileSync(new URL(name, import.meta.url), 'utf8'))
  .join('')
const LEAN_PARENT = readFileSync(new URL('lean-parent.js', import.meta.url), 'utf8')

const MANIFEST = {
  name: 'atelier',
  displayName: 'Atelier',
  publisher: 'atelier',
  version: '1.0.0',
  engines: { vscode: '*' },
  browser: './extension.js',
  activationEvents: ['onStartupFinished'],
  contributes: {
    commands: [
      { command: 'atelier.home', title: 'My Sessions', category: 'Atelier' },
      { command: 'atelier.keep', title: 'Keep This Session for 8 Hours', category: 'Atelier' },
    ],
  },
}

/** Returns the script that starts code-server for one session. `program` is the command line of code-server. */
export function vscodeScript(program: readonly string[], context: IdeContext): string {
  return withValues(SCRIPT, {
    ...sessionValues(context),
    GIVEN_COMMAND: shellWords(program),
    GIVEN_LEAN_PARENT: LEAN_PARENT,
    GIVEN_ENTRY: program.at(-1) ?? '',
    GIVEN_MACHINE_SETTINGS: machineSettings(context),
    GIVEN_MANIFEST: JSON.stringify(MANIFEST),
    GIVEN_EXTENSION: withPageApi(context.sessionId, EXTENSION),
    GIVEN_COPY_EXTENSIONS: COPY_EXTENSIONS,
    GIVEN_STATIC_FILES: STATIC_FILES,
  })
}

/**
 * Returns the machine settings as JSON, or an empty text if none are needed: the session's Python and R for their
 * extensions, and the beginning of PATH for terminals, whose login shells reset it. The user's own settings have a lower
 * priority.
 */
function machineSettings({ versions = {}, program, jupyterBuild }: IdeContext): string {
  const { python, r } = versions
  if ((python ?? r ?? program ?? jupyterBuild) === undefined) return ''
  return JSON.stringify({
    'terminal.integrated.env.linux': { PATH: '${env:ATELIER_PATH}${env:PATH}' },
    'python.defaultInterpreterPath': python?.program ?? '${env:ATELIER_PYTHON}',
    ...(r && { 'r.rpath.linux': r.program, 'r.rterm.linux': r.program }),
  })
}
