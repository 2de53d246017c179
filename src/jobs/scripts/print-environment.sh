# shellcheck shell=sh
# Prints the Python environment, the R, the warnings and the refusals that a job would get now, and the parameters of its
# document. expected-programs.ts gives the values.
. ./first-line.sh
. ./messages.sh
. ./required-environment.sh
. ../../environments/python/python-environment.sh
. ../../environments/python/known-environments.sh
. ./folder-environment.sh
. ../../environments/used-programs.sh
home=$HOME text=$GIVEN_FILE
exec 2>&1

# A preview continues after a refusal.
give_up() { printf 'atelier-refusal %s\n' "$2"; }

run_python() { "$jupyter_build/venv/bin/python3" -I -X utf8 -c "$@"; }

# Only Python can check the values of parameters without running code of the document.
check_parameters() {
  [ $# -gt 0 ] && { [ "$GIVEN_KIND" = notebook ] || { has_cells python && ! has_cells r; }; } || return 0
  problem=$(run_python "$GIVEN_PRINT_PARAMETERS" "$GIVEN_KIND" "$text" "$@" 2>&1 >/dev/null)
  if [ $? = 126 ]; then give_up 126 "${problem##*atelier: }"; fi
}

if [ -e "$text" ] && ! (cd -- "$GIVEN_FOLDER") 2>/dev/null; then
  give_up 126 "workingDirectory: $GIVEN_FOLDER does not exist, or you have no access to it."
fi

notebook='' program=''
if [ "$GIVEN_KIND" = notebook ]; then notebook=$text; fi
if [ "$GIVEN_KIND" = python ] && [ -z "$GIVEN_PYTHON" ] && [ -f "$text" ]; then read_first_line "$text"; fi
if names_own_program; then
  echo 'atelier-environment '
  exit
fi
if [ "$GIVEN_KIND" = python ]; then require_no_script_block "$text"; fi

# The folder may only exist in another Launcher cluster.
if [ -d "$GIVEN_FOLDER" ] && [ -z "$GIVEN_PYTHON" ]; then find_job_environment "$GIVEN_FOLDER" "$notebook"; fi
project=$(is_job=yes && find_project_environment "$GIVEN_FOLDER" && printf %s "$at") || project=${untrusted:-$passed_over}
printf 'atelier-project %s\n' "$project"
require python report_skipped
if [ -n "$environment$passed_over" ]; then require python report_lost_python_of_job; fi
# A schedule must not keep a substitute, so that it uses the folder's environment once its user trusts or repairs it.
if [ -n "$untrusted$passed_over" ]; then echo 'atelier-environment '; else printf 'atelier-environment %s\n' "$environment"; fi
if [ "$GIVEN_KIND" != python ] && [ -z "$GIVEN_R" ]; then require r find_folder_r "$GIVEN_FOLDER"; fi
printf 'atelier-r %s\n' "$project_r"
if [ -f "$notebook" ] && [ -z "$is_named" ]; then run_python "$GIVEN_PRINT_MISSING_KERNEL" "$notebook" 2>/dev/null; fi
if [ -n "$GIVEN_PRINT_PARAMETERS" ] && [ -f "$text" ]; then
  run_python "$GIVEN_PRINT_PARAMETERS" "$GIVEN_KIND" "$text" 2>/dev/null
  eval "check_parameters $GIVEN_ARGUMENTS"
fi
[ -n "$GIVEN_NAMES_PROGRAMS" ] || exit 0

require r find_r_program
PATH=${environment:+$environment/bin:}$PATH
print_python 'atelier-program '
print_r 'atelier-program '
