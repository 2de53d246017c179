# shellcheck shell=sh
# Starts the shell of a terminal, without the variables of Jupyter's server.
. ./server-variables.sh
. ../environments/terminal/terminal-shell.sh
