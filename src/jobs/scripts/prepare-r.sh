# shellcheck shell=sh
# Creates a missing library of the user if the job's file $1 installs packages, and activates the renv project of a folder
# above the current one. R itself activates that of the current folder.
. ../../ides/environments/r-library.sh
if grep -qE 'install[._]|pak' -- "$1" && command -v R >/dev/null; then make_r_library >/dev/null 2>&1 </dev/null || :; fi
at=$PWD
while [ ! -f "$at/renv/activate.R" ]; do
  case "$at" in "$home"/*) at=${at%/*} ;; *) break ;; esac
done
if [ -f "$at/renv/activate.R" ] && [ "$at" != "$PWD" ] && [ -z "${R_PROFILE_USER:-}" ]; then
  RENV_PROJECT=$at
  R_PROFILE_USER=$at/renv/activate.R
  export RENV_PROJECT R_PROFILE_USER
fi
