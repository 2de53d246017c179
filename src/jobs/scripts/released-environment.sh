# shellcheck shell=sh
# The rule by which jobs of release 0.1.0-early.2 found their environment. Schedules from that time keep running by
# it. No session writes its file of remembered environments.
# shellcheck disable=SC2154

# Returns whether `environment` has a Python. If $1 is `kernel` instead of `any`, it must be able to run notebooks.
is_usable() { has_python && { [ "$1" = any ] || has_kernel "$environment"; }; }

# Sets `environment` for the folder $1. $2 is as for is_usable.
find_released_environment() {
  at=$1
  while :; do
    if [ -f "$home/.config/atelier/environments" ]; then
      while IFS='	' read -r known environment; do
        if [ "$known" = "$at" ] && is_usable "$2"; then return 0; fi
      done <"$home/.config/atelier/environments"
    fi
    for environment in "$at/.venv" "$at/.pixi/envs/default"; do
      if [ -O "$environment" ] && is_usable "$2"; then return 0; fi
    done
    case "$at" in "$home"/*) at=${at%/*} ;; *) break ;; esac
  done
  for environment in "${VIRTUAL_ENV:-/nonexistent}" "${CONDA_PREFIX:-/nonexistent}"; do
    if is_usable "$2"; then return 0; fi
  done
  find_personal_environment
}
