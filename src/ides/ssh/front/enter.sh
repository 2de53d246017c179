# shellcheck shell=sh
# sshd runs this for each shell and command, after it has dropped the session's variables. $1 is a file that exports them.
# shellcheck source=/dev/null
. "$1"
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
cd -- "$ATELIER_FOLDER" || :
. ../../environments/terminal-shell.sh
