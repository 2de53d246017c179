import { ENTER, sessionEnvironment } from '../environments/environment-lines.ts'
import type { IdeContext } from '../ide.ts'
import type { RServer } from './rstudio-server.ts'
import {
  folderLines,
  LOGIN_SHELL,
  moduleLines,
  ownProgramLines,
  shellQuote,
  withOwnProgram,
} from '../script-lines.ts'

/** How many tenths of a second R may take to save its session. After that, R is interrupted and saves it then. */
const PATIENCE = 50

/** The maximum length of a unix socket's path, in bytes. */
const LONGEST_SOCKET = 107

/**
 * Returns the script that starts RStudio Server for one session and stops it cleanly, so that R saves its session
 * first. The server's files are in the session's private folder. R saves its session in the home directory, where the
 * next RStudio session finds it.
 */
export function rstudioScript({ file, options, rsession }: RServer, context: IdeContext): string {
  const words = optionWords(context.prefix)
    .filter(([name]) => options.has(name))
    .map(([name, value]) => `"--${name}=${value}"`)
  return [
    'set -eu',
    LOGIN_SHELL,
    'USER=$(id -un)',
    'export USER',
    ...moduleLines(context.versions ?? {}),
    ...folderLines(context),
    ...sessionEnvironment(context, { kernel: false }),
    ...(context.kit === undefined ? [] : [ENTER, ENTER_TERMINALS]),
    ...ownProgramLines(context.program),
    PROJECT,
    FILES,
    ...(rsession === null || !options.has('rsession-path')
      ? []
      : [wrapper(rsession, withOwnProgram(context.program))]),
    `cd -- ${shellQuote(context.home)}`,
    `set -- ${words.join(' ')}`,
    'if [ -x "$data/rsession" ]; then set -- "$@" "--rsession-path=$data/rsession"; fi',
    'if r=$(command -v R); then set -- "$@" "--rsession-which-r=$r"; fi',
    // Otherwise background processes ignore SIGINT, and users could not interrupt R.
    'interruptible=',
    'if env --default-signal=INT true 2>/dev/null; then interruptible="env --default-signal=INT,QUIT"; fi',
    SUSPEND,
    OPEN_SOCKET,
    `$interruptible ${shellQuote(file)} "$@" &`,
    WAIT,
    '',
  ].join('\n')
}

/** Terminals of RStudio are login shells. Before its first prompt, bash runs this command. */
const ENTER_TERMINALS = `PROMPT_COMMAND='unset PROMPT_COMMAND; . "$ATELIER_DIRECTORY/enter"'
export PROMPT_COMMAND`

/** Returns all options with their values, for use between double quotes in a shell. */
function optionWords(prefix: string): readonly (readonly [name: string, value: string])[] {
  return [
    ['server-daemonize', '0'],
    ['server-user', '$USER'],
    ['server-working-dir', '/'],
    // No authentication, because only this account and the server, which authorizes users, can reach the socket.
    ['auth-none', '1'],
    ['auth-validate-users', '0'],
    ['auth-minimum-user-id', '0'],
    // Disables the timeout that would sign out an inactive page after an hour.
    ['auth-timeout-minutes', '0'],
    ['www-socket', '$ATELIER_SOCKET'],
    ['www-root-path', prefix],
    ['www-frame-origin', 'same'],
    ['www-verify-user-agent', '0'],
    ['www-same-site', 'lax'],
    ['www-thread-pool-size', '2'],
    ['secure-cookie-key-file', '$data/secure-cookie-key'],
    // RStudio Server makes this folder public, but its parent folder is private.
    ['server-data-dir', '$run'],
    ['server-pid-file', '$data/rserver.pid'],
    ['database-config-file', '$data/database.conf'],
    ['rsession-config-file', '$data/rsession.conf'],
  ]
}

/** Sets the project or the working directory for R's session, which reads these two variables. */
const PROJECT = `if [ "$folder" != "$home" ]; then
  for project in "$folder"/*.Rproj; do
    if [ -f "$project" ]; then RS_INITIAL_PROJECT=$project; export RS_INITIAL_PROJECT; break; fi
  done
  if [ -z "\${RS_INITIAL_PROJECT:-}" ]; then RS_INITIAL_WD=$folder; export RS_INITIAL_WD; fi
fi`

const FILES = `data="$ATELIER_DIRECTORY/rstudio"
# A short name, because it is part of the path of R's socket.
run="$ATELIER_DIRECTORY/r"
stream="$run/rstudio-rsession/$USER-d"
if [ "\${#stream}" -gt ${LONGEST_SOCKET} ]; then
  echo "The path of R's socket is too long. An administrator must set data.directory to a shorter path: $stream" >&2
  exit 1
fi
(
  umask 077
  mkdir -p -- "$run" "$data/database" "$data/sessions"
  od -An -N32 -tx1 /dev/urandom | tr -d ' \\n' >"$data/secure-cookie-key"
  printf 'provider=sqlite\\ndirectory=%s\\n' "$data/database" >"$data/database.conf"
  # Atelier stops idle sessions itself, for all IDEs.
  printf 'session-timeout-minutes=0\\n' >"$data/rsession.conf"
)`

/**
 * Returns the wrapper through which RStudio Server starts R. The server passes almost none of its environment to R, so
 * the wrapper restores the variables that mark the session's processes and select versions. It also records the pid of
 * R.
 */
function wrapper(rsession: string, before: string): string {
  return `(umask 077; export -p >"$data/environment")
cat >"$data/rsession" <<'END'
#!/bin/sh
given=$(export -p)
data=\${0%/*}
. "$data/environment"
eval "$given"
: >"$data/sessions/$$"
exec ${before}${shellQuote(rsession)} "$@"
END
chmod 700 "$data/rsession"`
}

const SUSPEND = `find_sessions() {
  sessions=
  for note in "$data"/sessions/*; do
    pid=\${note##*/}
    if { tr '\\0' '\\n' <"/proc/$pid/environ"; } 2>/dev/null | grep -qxF "ATELIER_DIRECTORY=$ATELIER_DIRECTORY"; then
      sessions="$sessions $pid"
    fi
  done
}
suspend() {
  find_sessions
  if [ -n "$sessions" ]; then kill -USR1 $sessions 2>/dev/null || :; fi
  tenths=0
  while [ -n "$sessions" ]; do
    if [ "$tenths" -eq ${PATIENCE} ]; then kill -USR2 $sessions 2>/dev/null || :; fi
    tenths=$((tenths + 1))
    sleep 0.1
    find_sessions
  done
}
stop() {
  trap '' TERM
  kill -TERM "$server" 2>/dev/null || :
  suspend
  exit 0
}
server=
trap stop TERM`

/** Sets the mode of the socket, because RStudio Server has no option for it. The group of the folder needs access. */
const OPEN_SOCKET = `open_socket() {
  while [ ! -S "$ATELIER_SOCKET" ]; do
    kill -0 "$1" 2>/dev/null || return 0
    sleep 0.05
  done
  chmod 660 -- "$ATELIER_SOCKET"
}`

const WAIT = `server=$!
open_socket "$server" &
code=0
wait "$server" || code=$?
trap '' TERM
suspend
exit "$code"`
