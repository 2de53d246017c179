# shellcheck shell=bash source=/dev/null
# Prints the commands with which any shell activates the conda environments among the arguments. The last one
# becomes CONDA_PREFIX. Their scripts run in this bash, because many need bash, use unset variables, or print something.
wanted=()
for place; do
  if [ -d "$place/conda-meta" ] && [ "$place" != "${wanted[0]:-}" ]; then wanted+=("$place"); fi
done
if [ "${wanted[*]}" = "${CONDA_PREFIX:-}" ] || [ ${#wanted[@]} = 0 ]; then exit 0; fi

declare -A atelier_before
for atelier_name in $(compgen -e); do atelier_before[$atelier_name]=${!atelier_name}; done

print_changes() {
  set +eu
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
