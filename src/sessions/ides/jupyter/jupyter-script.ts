import { join } from 'node:path'
import { BASH_RC, ENTER, sessionEnvironment } from '../environments/environment-lines.ts'
import type { IdeContext } from '../ide.ts'
import { classicPageLines, OLD_WORKSPACES, pageLines, workspaceOption } from './jupyter-pages.ts'
import { R_KERNEL } from '../environments/r-lines.ts'
import {
  folderLines,
  LOGIN_SHELL,
  ownProgramLines,
  shellQuote,
  withOwnProgram,
} from '../script-lines.ts'
import { startJupyterLines } from './start-jupyter.ts'
import { KERNELS_VARIABLE, START_KERNEL } from './start-kernel.ts'

/** The naming of a Jupyter program's settings: Lab 4, Notebook 7 on Jupyter Server, or Debian's Notebook 6. */
type JupyterDialect = 'lab' | 'notebook' | 'classic'

/**
 * The path of a unix socket has at most 107 bytes, and ZeroMQ appends `/kernel-<uuid>-ipc-<n>` (50 bytes) to the
 * runtime folder.
 */
const LONGEST_RUNTIME_DIRECTORY = 107 - 50

/**
 * Returns the script that starts a Jupyter server for one session. Kernels use sockets in the session's private folder,
 * so that other accounts cannot read their output.
 */
export function jupyterScript(
  program: string,
  dialect: JupyterDialect,
  context: IdeContext,
): string {
  const app = dialect === 'classic' ? 'NotebookApp' : 'ServerApp'
  const folder = dialect === 'classic' ? 'notebook_dir' : 'root_dir'
  const base = `${context.prefix}/`
  const { versions = {}, kit } = context
  const ownTerminals =
    kit !== undefined || versions.python !== undefined || versions.r !== undefined
  // By default, the XSRF cookie has the path `/` and conflicts with those of other sessions.
  const tornado = JSON.stringify({ xsrf_cookie_kwargs: { path: base } })
  const words = [
    shellQuote(program),
    '--no-browser',
    `"--${app}.sock=$ATELIER_SOCKET"`,
    `--${app}.sock_mode=0660`,
    shellQuote(`--${app}.base_url=${base}`),
    `"--${app}.${folder}=$root"`,
    `"--${FIRST_PAGE[dialect]}.default_url=$url"`,
    `--${app}.allow_remote_access=True`,
    `--${app}.allow_root=True`,
    `--${app}.quit_button=False`,
    shellQuote(`--${app}.tornado_settings=${tornado}`),
    '--KernelManager.transport=ipc',
    ...(dialect === 'classic' ? [] : QUIET_LAB),
    ...(dialect === 'lab' ? [workspaceOption(context.sessionId)] : []),
    ...(ownTerminals
      ? [shellQuote(`--${app}.terminado_settings=${JSON.stringify(TERMINAL)}`)]
      : []),
  ]
  return [
    'set -eu',
    // All at once, because each program takes a millisecond of the start.
    `mkdir -p -- ${FOLDERS.map((name) => `"$ATELIER_DIRECTORY/${name}"`).join(' ')}`,
    LOGIN_SHELL,
    // Not a subfolder, because that would make the paths of the kernels' sockets longer.
    'JUPYTER_RUNTIME_DIR="$ATELIER_DIRECTORY"',
    'export JUPYTER_RUNTIME_DIR',
    // A descriptor of Jupyter's process gives the folder a short path, which only this account can use.
    `if [ "\${#JUPYTER_RUNTIME_DIR}" -gt ${LONGEST_RUNTIME_DIRECTORY} ]; then exec 7<"$ATELIER_DIRECTORY"; JUPYTER_RUNTIME_DIR=/proc/$$/fd/7; fi`,
    ...folderLines(context),
    ...sessionEnvironment(context, { kernel: true }),
    ...ownProgramLines(context.program),
    ...(ownTerminals ? [ENTER, BASH_RC, ...kernelLines(context)] : []),
    ...openLines(dialect, context),
    ...(dialect === 'classic' ? classicPageLines() : pageLines(context.sessionId)),
    ...(dialect === 'lab' ? [OLD_WORKSPACES] : []),
    `cd -- ${shellQuote(context.home)}`,
    ...(dialect === 'classic' ? ['set --'] : startJupyterLines(program)),
    `exec ${withOwnProgram(context.program)}"$@" ${words.join(' ')}`,
    '',
  ].join('\n')
}

/** The folders in the session's private folder for commands, kernels and pages. */
const FOLDERS = [
  'bin',
  'share/jupyter/kernels/python3',
  'share/jupyter/kernels/ir',
  'pages/labconfig',
  'pages/labextensions/atelier/static',
]

/** The part of Jupyter that has the option for the first page. */
const FIRST_PAGE: Readonly<Record<JupyterDialect, string>> = {
  lab: 'LabApp',
  notebook: 'JupyterNotebookApp',
  classic: 'NotebookApp',
}

/**
 * Returns lines that set `root`, the visible folder, and `url`, the first page. A folder outside the home directory
 * becomes the root.
 */
function openLines(
  dialect: JupyterDialect,
  { sessionId, home, folder }: IdeContext,
): readonly string[] {
  // If two tabs of a browser show the same workspace, JupyterLab gives the second one another layout. All sessions have the
  // same origin, so the name of the workspace must be unique.
  const path = dialect === 'lab' ? `/lab/workspaces/${sessionId}` : '/tree'
  if (folder === undefined || folder === null) return ['root=$home', `url=${path}`]
  const below = folder.startsWith(`${home}/`) ? folder.slice(home.length + 1).split('/') : undefined
  const tree = dialect === 'lab' ? `${path}/tree/` : '/tree/'
  const deep = below && `${tree}${below.map(encodeURIComponent).join('/')}`
  const there = deep === undefined ? 'root=$folder' : `url=${shellQuote(deep)}`
  return ['root=$home', `url=${path}`, `if [ "$folder" != "$home" ]; then ${there}; fi`]
}

/** Starts a login shell whose PATH begins like that of the session, although startup files of the system may reset it. */
const TERMINAL = {
  shell_command: [
    '/bin/sh',
    '-c',
    `case "$SHELL" in
  */bash) exec "$SHELL" --rcfile "$ATELIER_DIRECTORY/bashrc" ;;
  */zsh | */fish) exec "$SHELL" -l ;;
  *) exec "$SHELL" ;;
esac`,
  ],
}

/**
 * Returns lines that make the session's Python the default kernel for notebooks in Python. Without an environment, that
 * is Jupyter's own.
 */
function kernelLines({ versions }: IdeContext): readonly string[] {
  const python = versions?.python
  const r = versions?.r
  const ownKernels = r === undefined ? '' : ` ${shellQuote(join(r.program, '../../share/jupyter'))}`
  const [before = '', after = ''] = JSON.stringify({
    argv: ['/usr/bin/env', 'python3', '-c', START_KERNEL, '-f', '{connection_file}'],
    display_name: LABEL,
    language: 'python',
    metadata: { debugger: true },
  }).split(LABEL)
  return [
    python === undefined ? FIND_LABEL : `label=${shellQuote(jsonText(python.label))}`,
    'share="$ATELIER_DIRECTORY/share/jupyter"',
    'if [ -n "$label" ]; then',
    `  printf '%s%s%s' ${shellQuote(before)} "$label" ${shellQuote(after)} >"$share/kernels/python3/kernel.json"`,
    `  ${KERNELS_VARIABLE}=$kit/environments`,
    `  export ${KERNELS_VARIABLE}`,
    'fi',
    // Replaces the command of an installed kernel only. An R from conda has its kernel in its own environment.
    `for place in /usr/local/share/jupyter /usr/share/jupyter${ownKernels}; do`,
    '  if [ -d "$place/kernels/ir" ] && [ ! -e "$home/.local/share/jupyter/kernels/ir" ]; then',
    `    printf %s ${shellQuote(R_SPEC)} >"$share/kernels/ir/kernel.json"`,
    '  fi',
    'done',
    'JUPYTER_PATH="$share${JUPYTER_PATH:+:$JUPYTER_PATH}"',
    'export JUPYTER_PATH',
  ]
}

const R_SPEC = JSON.stringify({ argv: ['R', ...R_KERNEL], display_name: 'R', language: 'R' })

const LABEL = '$label'

/** The label is part of a JSON text, so it contains no name that a user has chosen. */
const FIND_LABEL = `case "$environment" in
  '') label= ;;
  "$home"/.virtualenvs/python3*) label="Python \${environment##*/python}" ;;
  "$ATELIER_DIRECTORY"/*) label="Python \${environment##*/python} (temporary)" ;;
  */.venv) label='Python (.venv)' ;;
  */.pixi/envs/default) label='Python (pixi)' ;;
  *) label='Python' ;;
esac`

function jsonText(text: string): string {
  return JSON.stringify(text).slice(1, -1)
}

/** Stops JupyterLab, and Notebook 7 which includes it, from contacting the network for news, updates and extensions. */
const QUIET_LAB = [
  '--LabApp.news_url=None',
  '--LabApp.check_for_updates_class=jupyterlab.handlers.announcements.NeverCheckForUpdate',
  '--LabApp.extension_manager=readonly',
]
