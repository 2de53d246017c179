# shellcheck shell=sh
# Prepares R for a job. R reads .Rprofile and .Renviron only in the folder where it starts.
# shellcheck disable=SC2154
. ../../environments/r/r-library.sh

# Sets `at` to the nearest folder, from the current one up, that has a file with the pattern $1. Fails if there is none.
find_above() {
  at=$PWD
  while :; do
    for found in "$at"/$1; do if [ -f "$found" ]; then return 0; fi; done
    case "$at" in "$home" | '') return 1 ;; *) at=${at%/*} ;; esac
  done
}

# Creates a missing library of the user if the job installs packages, and activates the renv project of a folder above the
# current one. Outside the home, that folder could be another user's.
prepare_r() {
  if grep -qE 'install[._]|pak' -- "$text" && command -v R >/dev/null; then make_r_library >/dev/null 2>&1 </dev/null || :; fi
  if [ -n "${R_PROFILE_USER:-}" ] || ! find_above renv/activate.R || [ "$at" = "$PWD" ]; then return 0; fi
  case "$at/" in "$home"/*) export RENV_PROJECT="$at" R_PROFILE_USER="$at/renv/activate.R" ;; esac
}

# Changes to the folder in which R starts, and prepares R. The job's own R code returns to ATELIER_R_FOLDER.
enter_r_start() {
  if [ -n "${ATELIER_R_START:-}" ]; then
    export ATELIER_R_FOLDER="$PWD"
    cd -- "$ATELIER_R_START" 2>/dev/null || give_up 126 "R cannot start in $ATELIER_R_START, the folder in ATELIER_R_START."
  elif { find_above '*.Rproj' || find_above renv/activate.R; } && [ "$at" != "$PWD" ]; then
    if [ -f "$at/.Rprofile" ] || [ -f "$at/.Renviron" ]; then report=warn; else report=say; fi
    "$report" "This job starts R in $PWD, without the .Rprofile and .Renviron of its project. To run it as RStudio does, choose the working directory $at."
  fi
  prepare_r
}
