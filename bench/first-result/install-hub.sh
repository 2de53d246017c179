#!/bin/sh
# Creates the environment $1 with the Python $2, unless it is complete. The other arguments are its packages, and the input
# has the versions that pip must use.
set -eu
venv=$1
python=$2
shift 2
versions=$(cat)
if [ -e "$venv/installed" ]; then exit 0; fi
# The accounts of the benchmark run these programs.
umask 022
rm -rf -- "$venv"
"$python" -m venv "$venv"
printf '%s\n' "$versions" >"$venv/constraints.txt"
"$venv/bin/pip" install --compile --constraint "$venv/constraints.txt" "$@"
touch -- "$venv/installed"
