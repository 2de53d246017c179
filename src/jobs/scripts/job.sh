# shellcheck shell=sh
# The beginning of the scripts that run the files of jobs, and functions for the rest. $1 is the file, followed by its
# arguments. The scripts exit with the status of the program that they run. job-values.ts gives the values.
. "$ATELIER_RUNTIME/environments/user-variables.sh"
. "$ATELIER_RUNTIME/jobs/scripts/messages.sh"
. "$ATELIER_RUNTIME/launcher/plugins/kit/start/signals.sh"
[ -z "$GIVEN_PATTERNS" ] || . "$ATELIER_RUNTIME/jobs/scripts/record-reader-files.sh"
[ -z "$GIVEN_INPUT$GIVEN_OUTPUT$GIVEN_ERROR" ] || . "$ATELIER_RUNTIME/jobs/scripts/batch-files.sh"
set -eu
job_file=$1

. "$ATELIER_RUNTIME/launcher/plugins/kit/start/hidden-path.sh"
if [ ! -e "$1" ] && problem=$(atelier_explain_hidden_path "$1"); then give_up 127 "$problem"; fi
. "$ATELIER_RUNTIME/jobs/scripts/submitted-text.sh"
. "$ATELIER_RUNTIME/jobs/scripts/check-directives.sh"

. "$ATELIER_RUNTIME/environments/terminal/login-shell.sh"
. "$ATELIER_RUNTIME/environments/chosen-programs.sh"
. "$ATELIER_RUNTIME/environments/python/python-environment.sh"
. "$ATELIER_RUNTIME/environments/python/container-python.sh"
. "$ATELIER_RUNTIME/environments/python/known-environments.sh"
. "$ATELIER_RUNTIME/environments/used-programs.sh"
. "$ATELIER_RUNTIME/environments/lent-quarto.sh"
. "$ATELIER_RUNTIME/environments/lasting-commands.sh"
. "$ATELIER_RUNTIME/environments/repositories.sh"
. "$ATELIER_RUNTIME/ides/add-atelier-command.sh"
. "$ATELIER_RUNTIME/environments/r/shared-renv.sh"
. "$ATELIER_RUNTIME/jobs/scripts/required-environment.sh"
. "$ATELIER_RUNTIME/jobs/scripts/folder-environment.sh"
. "$ATELIER_RUNTIME/jobs/scripts/schedule-environment.sh"

# Creates the folder of the file in which jobs note their programs, once a day, and removes the files of past years.
prepare_record() {
  [ -n "$GIVEN_RECORD" ] || return 1
  if [ -e "$GIVEN_RECORD" ]; then return 0; fi
  mkdir -p -- "${GIVEN_RECORD%/*}" 2>/dev/null || return 1
  find "${GIVEN_RECORD%/*}" -type f -mtime +400 -delete 2>/dev/null || :
}

# Notes the programs of the languages in the arguments for the job's page; see job-programs.ts.
record_programs() {
  if prepare_record; then (for language; do "print_$language" "$GIVEN_RECORD_MARK"; done >>"$GIVEN_RECORD") 2>/dev/null || :; fi
}

# Notes the manifest of the kind $1 for the job's page; see note-manifest.sh.
record_manifest() {
  if prepare_record; then /bin/sh "$ATELIER_RUNTIME/jobs/scripts/note-manifest.sh" "$GIVEN_RECORD" "$GIVEN_JOB" "$@" >/dev/null 2>&1 </dev/null || :; fi
}

# Creates a missing personal environment. Its packages take long to copy, so a job whose file $1 does not mention pip or uv
# leaves that to the first use of pip, and sets `state` to `incomplete`. By the released rule, it runs the Python in PATH.
prepare_for_job() {
  if ! must_prepare; then return 0; fi
  if ! grep -qwE 'pip3?|uv' -- "$1"; then
    state=incomplete
    if [ -n "$GIVEN_RELEASED_RULE" ] || ! { has_python || begin_environment "$environment" 2>/dev/null; }; then environment=; fi
  elif ! problem=$({ begin_environment "$environment" && fill_environment "$environment"; } 2>&1); then
    warn "Cannot create your Python environment: ${problem%%
*}"
    environment=
  fi
}

# Makes `python` a command, because some systems only have `python3`.
add_python_command() {
  if [ -z "${ATELIER_DIRECTORY:-}" ] || command -v python >/dev/null || ! command -v python3 >/dev/null; then return 0; fi
  mkdir -p -- "$ATELIER_DIRECTORY/bin"
  printf '#!/bin/sh\nexec python3 "$@"\n' >"$ATELIER_DIRECTORY/bin/python"
  chmod 700 "$ATELIER_DIRECTORY/bin/python"
  export PATH="$PATH:$ATELIER_DIRECTORY/bin"
}

# Sets up the chosen programs, and enters the environment of the current folder for the job's file $1. $2 is `kernel` for a
# notebook, `runner` if the file's first line chooses its Python, else `any`.
# A job without an environment runs the Python in PATH.
enter_job_environment() {
  record_manifest code "$job_file"
  offer_repositories
  if [ -n "${ATELIER_DIRECTORY:-}" ]; then
    # Jupyter's own Python runs a notebook, so only the commands of its kernels load modules.
    if [ "$2" != kernel ]; then load_chosen_modules; fi
    add_chosen_commands
  elif [ -n "$GIVEN_FOLDERS" ]; then
    load_chosen_modules
    export PATH="$GIVEN_FOLDERS${PATH:-/usr/local/bin:/usr/bin:/bin}"
  fi
  home=${HOME:-/nonexistent}
  share_renv_library .
  export PATH="${PATH:-/usr/local/bin:/usr/bin:/bin}"
  if [ -z "$GIVEN_R" ]; then
    if [ "$GIVEN_KIND" = python ]; then :
    elif [ -n "$GIVEN_SCHEDULE" ]; then require r report_other_r
    else require r find_folder_r "$PWD"
    fi
    require r enter_project_r "${ATELIER_DIRECTORY:+$ATELIER_DIRECTORY/bin}" "${2#kernel}"
  fi
  add_quarto
  environment=$GIVEN_ENVIRONMENT
  state=
  if must_find_environment; then
    if [ "$2" = kernel ]; then find_job_environment "$PWD" "$1"; else find_job_environment "$PWD" ''; fi
    if [ "$2" != runner ]; then
      use_schedule_environment "$2"
      # What a schedule keeps does not depend on the environments of its folder.
      if [ -n "$GIVEN_KEPT_ENVIRONMENT" ]; then report_skipped; else require python report_skipped; fi
    fi
    if [ "$2" = runner ] || [ -n "$GIVEN_KEPT_ENVIRONMENT" ]; then passed_over=; fi
  fi
  limit_borrowed_python "$2"
  if [ "$2" = kernel ]; then prepare_beside; else prepare_for_job "$1"; fi
  if [ -n "$environment$passed_over" ]; then
    if [ "$2" = runner ]; then report_lost_python_of_job; else require python report_lost_python_of_job; fi
  fi
  if [ -n "$environment" ]; then enter_environment "$state"; else add_python_command; fi
  # A conda environment may bring an R, which must not hide that of the project.
  if [ -n "$project_r" ] && [ -n "$environment" ] && [ -x "$environment/bin/R" ]; then
    enter_project_r "${ATELIER_DIRECTORY:+$ATELIER_DIRECTORY/r}" ''
  fi
  lend_pip_module
  require any activate_conda
  add_atelier_command
  use_lasting_commands
}
