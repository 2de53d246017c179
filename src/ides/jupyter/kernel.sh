# shellcheck shell=sh
# Starts a kernel of a session in the folder of its notebook. $1 is `python` or `r`. $2 is the environment, or empty for that
# of the notebook. The kernel's own arguments follow.
. "$ATELIER_RUNTIME/environments/user-variables.sh"
# shellcheck source=/dev/null
. "$ATELIER_DIRECTORY/values"
set -eu
. "$ATELIER_RUNTIME/environments/python/python-environment.sh"
. "$ATELIER_RUNTIME/environments/r/shared-renv.sh"
. "$ATELIER_RUNTIME/environments/lasting-commands.sh"
. "$ATELIER_RUNTIME/environments/yield-memory.sh"
. "$ATELIER_RUNTIME/ides/jupyter/server-variables.sh"
tell() { printf '%s\n' "$1" >&2; }
home=$GIVEN_HOME
r_environment=$ATELIER_R_ENVIRONMENT

# A project has its own environment, unless the user has chosen a Python for a session in that very project.
find_notebook_environment() {
  # Unlike PWD, the path of the notebook keeps its symbolic links, as in jobs.
  folder=${JPY_SESSION_NAME:-}
  folder=${folder%/*}
  # shellcheck disable=SC3013 # dash, bash and BusyBox have it.
  case "$folder" in /*) [ "$folder" -ef . ] || folder=$PWD ;; *) folder=$PWD ;; esac
  if [ -z "$ATELIER_CHOSEN_IN" ]; then
    export VIRTUAL_ENV="${VIRTUAL_ENV:-$ATELIER_SHELL_VENV}"
    find_environment "$folder"
    if [ -z "$VIRTUAL_ENV" ]; then unset VIRTUAL_ENV; fi
  elif find_project_environment "$folder"; then
    case "$ATELIER_CHOSEN_IN/" in "$at"/*) environment=$ATELIER_ENVIRONMENT ;; esac
  else
    environment=$ATELIER_ENVIRONMENT
  fi
}

switch_environment() {
  if [ -n "$ATELIER_ENVIRONMENT" ] && ! is_image_python "$ATELIER_ENVIRONMENT"; then
    case ":$PATH" in
      *":$ATELIER_ENVIRONMENT/bin:"*) PATH=${PATH%%"$ATELIER_ENVIRONMENT/bin:"*}${PATH#*"$ATELIER_ENVIRONMENT/bin:"} ;;
    esac
  fi
  enter_environment "${ATELIER_ENVIRONMENT:+again}"
  lend_pip_module
  use_lasting_copy "$ATELIER_DIRECTORY/pip"
}

# Takes a step of atelier_jupyter/early_kernel.py: prints the Python and the variables of the kernel, or starts it early.
become_early_kernel() {
  # The scripts that activate a conda environment are the user's, and run only for a kernel that the user has asked for.
  if [ -z "$environment" ] || [ -d "$environment/conda-meta" ] || [ -n "$r_environment" ]; then exit 1; fi
  if ! has_kernel "$environment" || needs_rebuild "$environment"; then exit 1; fi
  switch_environment
  leave_other_conda "$environment"
  if [ "$ATELIER_KERNEL_STEP" = compare ]; then
    printf '%s\0' "$environment/bin/python3"
    become cat /proc/self/environ
  fi
  waited=0
  while [ -e "$environment/.preparing" ]; do
    [ $((waited += 1)) -le 100 ] || exit 1
    sleep 0.2
  done
  become "$environment/bin/python3" "$ATELIER_RUNTIME/ides/jupyter/start-ipykernel.py" "$@"
}

language=$1
environment=$2
shift 2
# With --file, packages would take our file for the user's script.
if [ "$language" = r ]; then set -- --slave --no-init-file -e "$(sed '/^#/d' "$ATELIER_RUNTIME/ides/jupyter/start-r-kernel.R")" --args "$@"; fi
if [ -z "$environment" ]; then find_notebook_environment; fi
# shellcheck disable=SC3013
if ! [ "$untrusted" -ef "$ATELIER_CHOSEN_IN" ]; then report_untrusted; fi
if [ "$language" = python ] && is_in_container && { is_for_other_system "$passed_over" || is_borrowed_python; }; then
  export ATELIER_KERNEL_WARNING="$offer"
fi
if ! may_run .; then
  export ATELIER_UNTRUSTED=yes
  if [ "$language" = r ]; then skip_r_startup_files && set -- --no-restore "$@"; fi
fi
case "$environment" in
  '' | "$ATELIER_ENVIRONMENT") ;;
  "$home"/.virtualenvs/python3*) prepare_beside ;;
  *) note_environment "$environment" ;;
esac
if [ -n "${ATELIER_KERNEL_STEP:-}" ]; then become_early_kernel "$@"; fi
if [ -n "$environment" ]; then switch_environment; fi
if [ "$language" = r ] && [ -z "$GIVEN_R" ] && find_project_r "$PWD"; then
  r_commands=$(mktemp -d "$ATELIER_DIRECTORY/r-XXXXXX") || :
  enter_project_r "$r_commands" module
  if [ -n "$r_commands" ]; then use_lasting_copy "$r_commands"; fi
fi
activate_conda
if [ "$language" = r ]; then share_renv_library . && become R "$@"; fi

if [ -z "$environment" ]; then become python3 "$ATELIER_RUNTIME/ides/jupyter/start-ipykernel.py" "$@"; fi
offer=
if { needs_rebuild "$environment" || ! can_run_kernel "$environment"; } && [ -x "$jupyter_build/venv/bin/python" ]; then
  become "$jupyter_build/venv/bin/python" -I "$ATELIER_RUNTIME/ides/jupyter/offer-kernel.py" "$environment" "$offer" "$@"
fi
become "$environment/bin/python3" "$ATELIER_RUNTIME/ides/jupyter/start-ipykernel.py" "$@"
