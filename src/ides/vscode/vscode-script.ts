import { shellWords } from '../../system/program-text.ts'
import type { IdeContext } from '../ide.ts'
import { sessionScript } from '../session-script.ts'

const JOB_ITEMS = ['atelier.job', 'atelier.schedule'].map((command) => ({
  command,
  when: String.raw`resourceExtname =~ /^\.(r|py|sh|bash|sbatch|slurm|ipynb|qmd|rmd)$/i`,
  group: 'atelier',
}))

const PUBLISH_ITEM = {
  command: 'atelier.publish',
  when: 'resourceScheme == vscode-remote',
  group: 'atelier',
}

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
      { command: 'atelier.job', title: 'Run as Job…', category: 'Atelier' },
      { command: 'atelier.schedule', title: 'Schedule…', category: 'Atelier' },
      { command: 'atelier.publish', title: 'Publish…', category: 'Atelier' },
    ],
    menus: {
      'editor/title': [...JOB_ITEMS, PUBLISH_ITEM],
      'explorer/context': [PUBLISH_ITEM],
    },
  },
}

/** Returns the script that starts code-server for one session. `program` is the command line of code-server. */
export function vscodeScript(program: readonly string[], context: IdeContext): string {
  return sessionScript('ides/vscode/vscode.sh', context, {
    GIVEN_COMMAND: shellWords(program),
    GIVEN_ENTRY: program.at(-1) ?? '',
    GIVEN_MACHINE_SETTINGS: machineSettings(context),
    GIVEN_MANIFEST: JSON.stringify(MANIFEST),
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
