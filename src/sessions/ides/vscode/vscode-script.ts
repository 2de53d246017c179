import { sessionEnvironment } from '../environments/environment-lines.ts'
import type { IdeContext } from '../ide.ts'
import { pageLines } from './vscode-pages.ts'
import {
  folderLines,
  LOGIN_SHELL,
  moduleLines,
  ownProgramLines,
  shellQuote,
  withOwnProgram,
} from '../script-lines.ts'

/**
 * How many seconds a disconnected window can return to its terminals and extensions. The default of three hours would
 * end a computation in a terminal overnight. A timer of Node can wait at most 24 days.
 */
const RECONNECTION_SECONDS = 14 * 24 * 3600

/**
 * Returns the script that starts code-server for one session. The session's own files are in its private folder. All VS
 * Code sessions of a user share settings and extensions.
 */
export function vscodeScript(program: readonly string[], context: IdeContext): string {
  const words = [
    ...program.map(shellQuote),
    '--socket "$ATELIER_SOCKET"',
    '--socket-mode 660',
    // Only the session and the server's group have access to the folder of the socket.
    '--auth none',
    // Without this option, /proxy/<port>/ gives access to every port of the server.
    '--disable-proxy',
    '--disable-telemetry',
    '--disable-update-check',
    '--disable-workspace-trust',
    '--disable-getting-started-override',
    "--app-name 'VS Code'",
    '--config "$data/config.yaml"',
    '--user-data-dir "$data"',
    '--extensions-dir "$shared/extensions"',
    '"$@" "$folder"',
  ]
  return [
    'set -eu',
    LOGIN_SHELL,
    // If this variable comes from another VS Code terminal, code-server opens the folder there and does not start.
    'unset VSCODE_IPC_HOOK_CLI',
    // A variable instead of the option, because code-server before 4.113 refuses options that it does not know.
    `export CODE_SERVER_RECONNECTION_GRACE_TIME=${RECONNECTION_SECONDS}`,
    'data="$ATELIER_DIRECTORY/vscode"',
    `shared=${shellQuote(`${context.home}/.local/share/atelier/vscode`)}`,
    SHARED_FOLDERS,
    'ln -sfn -- "$shared/User" "$data/User"',
    // Without this file, code-server creates one with a password in the home directory.
    `printf 'auth: none\\n' >"$data/config.yaml"`,
    ...moduleLines(context.versions ?? {}),
    ...folderLines(context),
    ...sessionEnvironment(context, { kernel: false }),
    ...ownProgramLines(context.program),
    ...settingLines(context),
    // Where code-server records the last opened folder, for the list of recent projects.
    ...NOTE_FOLDER,
    ...pageLines(program, context.sessionId),
    `cd -- ${shellQuote(context.home)}`,
    `exec ${withOwnProgram(context.program)}${words.join(' ')}`,
    '',
  ].join('\n')
}

/** They contain file histories and secrets of extensions, in a home directory that others may be able to read. */
const SHARED_FOLDERS = `(
  umask 077
  mkdir -p -- "$data/Machine" "$data/extensions/atelier" "$ATELIER_DIRECTORY/bin"
  if [ ! -d "$shared/opened" ] || [ ! -w "$shared/opened" ]; then
    mkdir -p -- "$shared/User" "$shared/extensions" "$shared/opened" && chmod 700 -- "$shared"
  fi
) || {
  echo "VS Code cannot write its settings and extensions to $shared. Those of this session are lost when it ends." >&2
  shared=$ATELIER_DIRECTORY/shared
  mkdir -p -- "$shared/User" "$shared/extensions" "$shared/opened"
}`

const NOTE_FOLDER = [
  'set -- "$shared/opened"/*',
  'if [ $# -gt 100 ]; then find "$@" -type f -mtime +90 -exec rm -f -- {} + 2>/dev/null || :; fi',
  // Each session has its own file, because code-server reopens the recorded folder.
  'ln -sfn -- "$shared/opened/${ATELIER_DIRECTORY##*/}.json" "$data/coder.json"',
]

/**
 * Returns lines that write the machine settings: the session's Python and R for their extensions, and the beginning of
 * PATH for terminals, whose login shells reset it. The user's own settings have a lower priority.
 */
function settingLines({ versions = {}, program, kit }: IdeContext): readonly string[] {
  const { python, r } = versions
  if ([python, r, program, kit].every((part) => part === undefined)) return []
  const settings = {
    'terminal.integrated.env.linux': { PATH: '${env:ATELIER_PATH}${env:PATH}' },
    'python.defaultInterpreterPath': python?.program ?? '${env:ATELIER_PYTHON}',
    ...(r && { 'r.rpath.linux': r.program, 'r.rterm.linux': r.program }),
  }
  return [
    'ATELIER_PYTHON=${environment:+$environment/bin/}python3',
    'export ATELIER_PYTHON',
    `printf %s ${shellQuote(JSON.stringify(settings))} >"$data/Machine/settings.json"`,
  ]
}
