# shellcheck shell=sh
# Starts the shell of a terminal, without the variables of Jupyter's server.
. "$ATELIER_RUNTIME/ides/jupyter/server-variables.sh"
. "$ATELIER_RUNTIME/ides/environments/terminal/terminal-shell.sh"
