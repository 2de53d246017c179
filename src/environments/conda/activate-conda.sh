# shellcheck shell=bash source=/dev/null
# Prints the commands with which any shell activates the conda environments among the arguments. The last one
# becomes CONDA_PREFIX. Their scripts run in this bash, because many need bash, use unset variables, or print something.
wanted=()
for place; do
  if [ -d "$place/conda-meta" ] && [ "$place" != "${wanted[0]:-}" ]; then wanted+=("$place"); fi
done
# A job names the environment of its terminal at level 0, because it has none of the other variables.
atelier_active=${CONDA_PREFIX:-}
if [ "${CONDA_SHLVL:-}" = 0 ]; then atelier_active=; fi
if [ "${wanted[*]}" = "$atelier_active" ] || [ ${#wanted[@]} = 0 ]; then exit 0; fi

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

# Lets the calling shell report a problem.
atelier_tell() {
  local atelier_quote="'\\''"
  printf "tell '%s'\n" "${1//\'/"$atelier_quote"}" >&3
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
  if [ $# -gt 0 ]; then eval "$(python3 -I "$ATELIER_RUNTIME/environments/conda/conda-variables.py" "$@")"; fi
}

# Activates CONDA_PREFIX as `pixi run` does, because only pixi can interpret its manifest. Fails if that is no environment
# of a pixi project, or if pixi does not work. pixi must not change the project or use the network.
activate_by_pixi() {
  local atelier_place=$CONDA_PREFIX atelier_project=${CONDA_PREFIX%/.pixi/envs/*} atelier_pixi atelier_hook
  if [ ! -f "$atelier_project/pixi.toml" ] && ! grep -qsF tool.pixi "$atelier_project/pyproject.toml"; then return 1; fi
  if [ "$atelier_project" = "$atelier_place" ]; then return 1; fi
  # pixi's installer adds its folder to PATH only for interactive shells.
  if ! atelier_pixi=$(PATH=$PATH:${PIXI_HOME:-$HOME/.pixi}/bin type -P pixi); then
    if grep -qsw activation "$atelier_project"/{pixi,pyproject}.toml; then
      atelier_tell "The activation of $atelier_project is left out, because pixi is neither in PATH nor in ~/.pixi/bin."
    fi
    return 1
  fi
  if ! atelier_hook=$(
    unset CONDA_PREFIX CONDA_SHLVL
    "$atelier_pixi" shell-hook --as-is --shell bash --change-ps1 false --no-completions \
      --manifest-path "$atelier_project" --environment "${atelier_place##*/}"
  ); then
    atelier_tell "The activation of $atelier_project is left out, because \"pixi shell-hook --as-is\" failed."
    return 1
  fi
  eval "$atelier_hook"
  set +eu
  # The caller has put the environments into PATH in their order, and knows them by paths that may have symbolic links.
  PATH=${PATH/"$CONDA_PREFIX/bin:"/}
  CONDA_PREFIX=$atelier_place
}

exec 3>&1 >&2
# A script may end this shell.
trap 'print_changes >&3; [ -n "${atelier_is_done:-}" ] || atelier_tell "The activation of ${CONDA_PREFIX:-} is incomplete, because ${atelier_script:-a script} has ended it."' EXIT
if [ -n "$atelier_active" ]; then run_scripts deactivate.d; fi
for place in "${wanted[@]}"; do
  export CONDA_PREFIX=$place CONDA_DEFAULT_ENV=${place##*/} CONDA_SHLVL=1
  if activate_by_pixi; then continue; fi
  set_variables
  run_scripts activate.d
done
atelier_is_done=yes
