# shellcheck shell=sh
# Starts the shell of a terminal, without the variables of Jupyter's server, and with the session's modules.
. "$ATELIER_RUNTIME/ides/jupyter/server-variables.sh"
. "$ATELIER_RUNTIME/environments/session-modules.sh"
load_deferred_modules
. "$ATELIER_RUNTIME/environments/terminal/terminal-shell.sh"
