# shellcheck shell=bash source=/dev/null
# Prints the commands with which any shell activates the conda environments of R ($1) and Python ($2). $3 is `terminal` for
# a shell that users take to other projects. The scripts of the environments run in this bash, because many need bash, use
# unset variables, or print something.
wanted=()
for place in "$1" "$2"; do
  if [ -d "$place/conda-meta" ] && [ "$place" != "${wanted[0]:-}" ]; then wanted+=("$place"); fi
done
if [ "${wanted[*]}" = "${CONDA_PREFIX:-}" ] || [ ${#wanted[@]} = 0 ]; then exit 0; fi

# Poetry, PDM and uv take CONDA_PREFIX for the Python that the user has activated. So it never names the environment of R,
# and in a terminal not that of a pixi project, unless the user has chosen it.
atelier_active=$2
case "$3:${ATELIER_CHOSEN_IN:-}:$2" in terminal::*/.pixi/envs/*) atelier_active= ;; esac

declare -A atelier_before
for atelier_name in $(compgen -e); do atelier_before[$atelier_name]=${!atelier_name}; done

print_changes() {
  set +eu
  if [ "$CONDA_PREFIX" != "$atelier_active" ]; then unset CONDA_PREFIX CONDA_DEFAULT_ENV CONDA_SHLVL; fi
  local IFS=$'\n' atelier_quote="'\\''"
  for atelier_name in $(compgen -e); do
    case "$atelier_name" in _ | PWD | OLDPWD | SHLVL) continue ;; esac
    if [ "${atelier_before[$atelier_name]+set}${atelier_before[$atelier_name]}" != "set${!atelier_name}" ]; then
      printf "export %s='%s'\n" "$atelier_name" "${!atelier_name//\'/"$atelier_quote"}"
    fi
  done
  for atelier_name in "${!atelier_before[@]}"; do
    if [ -z "${!atelier_name+set}" ]; then echo "unset $atelier_name"; fi
  done
}

run_scripts() {
  for atelier_script in "$CONDA_PREFIX/etc/conda/$1"/*.sh; do
    if [ -r "$atelier_script" ]; then . "$atelier_script"; fi
    set +eu
  done
}

# Sets the variables of packages, and those from `conda env config vars set`.
set_variables() {
  shopt -s nullglob
  set -- "$CONDA_PREFIX"/etc/conda/env_vars.d/* "$CONDA_PREFIX"/conda-meta/stat[e]
  shopt -u nullglob
  if [ $# -gt 0 ]; then eval "$(python3 -I -c "$GIVEN_CONDA_VARIABLES" "$@")"; fi
}

exec 3>&1 >&2
# A script may end this shell.
trap 'print_changes >&3' EXIT
if [ -n "${CONDA_PREFIX:-}" ]; then run_scripts deactivate.d; fi
for place in "${wanted[@]}"; do
  export CONDA_PREFIX=$place CONDA_DEFAULT_ENV=${place##*/} CONDA_SHLVL=1
  set_variables
  run_scripts activate.d
done
