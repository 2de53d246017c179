# shellcheck shell=sh
# The rule by which a folder gets its R if the user has chosen none. Sessions, kernels, jobs and schedules share it. An R is
# the path of its program, or `module:` and a name. The caller sets `home` and `jupyter_build`, and defines `tell`.
# shellcheck disable=SC2034,SC2154
. "$ATELIER_RUNTIME/environments/module-lines.sh"

rstudio_build=${jupyter_build%/*}/rstudio
project_r='' r_program='' r_environment=$GIVEN_R_ENVIRONMENT

# Sets `version` to that of the R program $1. Reads it from R's files if it can, because R's start script is slow.
find_r_version() {
  while IFS='=' read -r name value; do
    if [ "$name" = R_HOME_DIR ]; then break; fi
  done <"$1"
  if [ "$name" = R_HOME_DIR ] && [ -r "$value/library/base/DESCRIPTION" ]; then
    while read -r name version; do
      if [ "$name" = Version: ]; then break; fi
    done <"$value/library/base/DESCRIPTION"
  else
    version=$("$1" --version 2>/dev/null </dev/null | sed -n 's/^R version \([0-9.]*\).*/\1/p')
  fi
}

# Returns whether the program or folder $1 is an R of the minor version `series`, and sets `project_r` to its program.
is_of_series() {
  project_r=$1
  if [ -d "$1" ]; then project_r=$1/bin/R; fi
  [ -x "$project_r" ] && find_r_version "$project_r" && [ "${version%.*}" = "$series" ]
}

# Sets `project_r` to an R of the minor version in the file renv.lock $1. Fails if there is none.
find_locked_r() {
  lock=$1
  series=$(head -c 4096 -- "$lock" | tr -d ' \t\r\n' | sed -n 's/.*"R":{"Version":"\([0-9]*\.[0-9]*\).*/\1/p')
  [ -n "$series" ] || return 1
  eval "set -- \"\$(command -v R)\" /opt/R/* $GIVEN_R_PLACES \"\$rstudio_build\"/r \"\$rstudio_build\"/r-*"
  for place in "$(remembered_r "${lock%/*}")" "$@"; do
    if is_of_series "$place"; then return 0; fi
  done
  eval "set -- $GIVEN_R_MODULES"
  for name; do
    project_r=module:$name
    case "$name" in *[!0-9.]"$series" | *[!0-9.]"$series"[!0-9]*) return 0 ;; esac
  done
  tell "$lock names R $series, which this server does not have."
  return 1
}

# Prints the R that the folder $1 remembers, or without an argument a line with a folder, a tab and an R for each choice.
remembered_r() {
  [ -f "$home/.config/atelier/project-r" ] || return 0
  while IFS='	' read -r known other; do
    if [ $# = 0 ]; then printf '%s\t%s\n' "$known" "$other"; elif [ "$known" = "$1" ]; then printf %s "$other"; fi
  done <"$home/.config/atelier/project-r"
}

# Notes the R $2 for the folder $1. The home directory remembers nothing, because all projects are below it.
remember_r() {
  if [ "$1" = "$home" ] || [ "$(remembered_r "$1")" = "$2" ]; then return 0; fi
  set -- "$1" "$2" "$home/.config/atelier/project-r"
  mkdir -p -- "${3%/*}" || return 1
  others=$(remembered_r | while IFS= read -r line; do
    if [ "${line%%	*}" != "$1" ]; then printf '%s\n' "$line"; fi
  done)
  # A full disk must not cost the old file.
  { printf '%s\t%s\n%s\n' "$1" "$2" "$others" >"$3.$$" && mv -f -- "$3.$$" "$3"; } || rm -f -- "$3.$$"
}

# Sets `project_r` for the folder $1. The nearest folder with a renv.lock or a remembered choice decides. Fails if none does.
find_project_r() {
  at=$1
  while :; do
    if [ -f "$at/renv.lock" ] && find_locked_r "$at/renv.lock"; then return 0; fi
    project_r=
    if [ -f "$home/.config/atelier/project-r" ]; then project_r=$(remembered_r "$at"); fi
    case "$project_r" in module:*) return 0 ;; ?*) if [ -x "$project_r" ]; then return 0; fi ;; esac
    if [ -n "$project_r" ]; then tell "The R that you chose for $at is not on this server: $project_r. Choose another one for a session there."; fi
    case "$at" in "$home") break ;; /*/*) at=${at%/*} ;; *) break ;; esac
  done
  project_r=
  return 1
}

# Sets `r_program` to the program of `project_r`. Without one, and without an R in PATH, it is the default of RStudio's
# build. It stays empty if the R in PATH runs.
find_r_program() {
  case "$project_r" in
    module:*)
      r_program=$(set +u && load_module "${project_r#module:}" && command -v R) ||
        tell "The R of this folder is not used, because the module ${project_r#module:} does not load."
      ;;
    '') command -v R >/dev/null || [ ! -x "$rstudio_build/default-r" ] || r_program=$(readlink -- "$rstudio_build/default-r" 2>/dev/null) || : ;;
    *) [ "$project_r" = "$(command -v R)" ] || r_program=$project_r ;;
  esac
  case "$r_program" in '' | /*) ;; *) r_program=$rstudio_build/$r_program ;; esac
}

# Makes `R` and `Rscript` those of `project_r`, by commands in the folder $1. With $2, this process also loads the module.
enter_project_r() {
  find_r_program
  [ -n "$r_program" ] || return 0
  load=
  case "$project_r" in
    module:*)
      load=$(print_module_lines "${project_r#module:}")
      if [ -n "$2" ]; then set +u && eval "$load"; set -u; fi
      ;;
    "$rstudio_build"/* | '') ;;
    *) if [ -d "${r_program%/bin/R}/conda-meta" ]; then r_environment=${r_program%/bin/R}; fi ;;
  esac
  # On a full disk, PATH gets R's own folder, with whatever else is in it.
  if [ -n "$1" ] && write_r_commands "$1" 2>/dev/null; then PATH=$1:$PATH; else PATH=${r_program%/*}:$PATH; fi
}

write_r_commands() {
  mkdir -p -- "$1" || return 1
  for name in R Rscript; do
    printf '#!/bin/sh\n%s\nexec %s "$@"\n' "$load" "$(quoted "${r_program%/*}/$name")" >"$1/$name" && chmod 700 "$1/$name" && continue
    rm -f -- "$1/R" "$1/Rscript"
    return 1
  done
}
