# shellcheck shell=sh
# Prepares R for a job. R reads .Rprofile and .Renviron only in the folder where it starts.
# shellcheck disable=SC2154
. "$ATELIER_RUNTIME/environments/r/r-library.sh"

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

# Gives the next R the command that notes its packages. Only R knows its libraries, which its startup files may change.
offer_r_record() {
  prepare_record || return 0
  ATELIER_NOTE_PACKAGES=$(cat "$ATELIER_RUNTIME/jobs/scripts/note-manifest.sh")
  export ATELIER_NOTE_PACKAGES ATELIER_RECORD="$GIVEN_RECORD"
}

has_r_startup_files() { [ -f "$1/.Rprofile" ] || [ -f "$1/.Renviron" ]; }

# Gives the startup files of the project `r_start` to every R that this job starts.
share_r_project() {
  if [ -f "$r_start/.Renviron" ]; then export R_ENVIRON_USER="${R_ENVIRON_USER:-$r_start/.Renviron}"; fi
  if [ -n "${R_PROFILE_USER:-}" ] || [ -z "${ATELIER_DIRECTORY:-}" ]; then return 0; fi
  if cat "$ATELIER_RUNTIME/jobs/scripts/project-profile.R" >"$ATELIER_DIRECTORY/Rprofile"; then
    export ATELIER_R_PROJECT="$r_start" R_PROFILE_USER="$ATELIER_DIRECTORY/Rprofile"
  fi
}

# Sets `r_start` to the folder whose startup files R reads: the chosen one, or else the project around a folder without any.
find_r_start() {
  r_start=${ATELIER_R_START:-}
  if [ -n "$r_start" ] || has_r_startup_files "$PWD"; then return 0; fi
  if ! { find_above '*.Rproj' || find_above renv/activate.R; } || ! has_r_startup_files "$at"; then return 0; fi
  if may_run "$at"; then
    r_start=$at
    share_r_project
  else
    refuse_fallback "R does not read the .Rprofile and .Renviron of the project $at, because other accounts can change them. To use them, choose that working directory."
  fi
}

# Changes to the folder in which R starts, and prepares R. The job's own R code returns to ATELIER_R_FOLDER.
enter_r_start() {
  find_r_start
  if [ -n "$r_start" ]; then
    export ATELIER_R_FOLDER="$PWD"
    cd -- "$r_start" 2>/dev/null || give_up 126 "R cannot start in $r_start, the folder in ATELIER_R_START."
  fi
  prepare_r
}
