# shellcheck shell=sh
# sshd runs this for each shell and command, after it has dropped the session's variables. $1 is a file that exports them.
set -- "$1" "${DISPLAY:-}" "${XAUTHORITY:-$HOME/.Xauthority}"
# shellcheck source=/dev/null
. "$1"
. ../../../environments/yield-memory.sh
# A forwarded display wins over that of the session.
if [ -n "$2" ]; then export DISPLAY="$2" XAUTHORITY="$3"; fi
# An image may lack the user's shell.
[ -x "$SHELL" ] || SHELL=$(command -v bash || echo /bin/sh)
if [ -n "${SSH_ORIGINAL_COMMAND+set}" ]; then
  set -- "$SSH_ORIGINAL_COMMAND"
  unset SSH_ORIGINAL_COMMAND
  # sshd's own shell has read ~/.bashrc. Another bash at the top level would read it again, and override the session.
  SHLVL=2 exec "$SHELL" -c "$1"
fi
# Editors send scripts without a terminal. Like commands, these start in the home directory.
if [ ! -t 0 ]; then exec "$SHELL"; fi
cd -- "$ATELIER_FOLDER" 2>/dev/null ||
  echo "atelier: The folder $ATELIER_FOLDER does not exist, or you cannot access it. This shell starts in $PWD." >&2
. ../../../environments/terminal/terminal-shell.sh
