# shellcheck shell=sh
# Prints the Python environment, the R and the warnings that a job would get now, and the parameters of its document.
# expected-programs.ts gives the values.
. ./messages.sh
. ./first-line.sh
. ./folder-environment.sh
. ../../environments/used-programs.sh
home=$HOME
exec 2>&1

notebook='' program=''
if [ "$GIVEN_KIND" = notebook ]; then notebook=$GIVEN_FILE; fi
if [ "$GIVEN_KIND" = python ] && [ -z "$GIVEN_PYTHON" ] && [ -f "$GIVEN_FILE" ]; then read_first_line "$GIVEN_FILE"; fi
if names_own_program; then
  echo 'atelier-environment '
  exit
fi

# The folder may only exist in another Launcher cluster.
if [ -d "$GIVEN_FOLDER" ] && [ -z "$GIVEN_PYTHON" ]; then find_job_environment "$GIVEN_FOLDER" "$notebook"; fi
report_skipped
# A schedule must not keep a substitute, so that it uses the folder's environment once its user trusts or repairs it.
if [ -n "$untrusted$passed_over" ]; then echo 'atelier-environment '; else printf 'atelier-environment %s\n' "$environment"; fi
if [ "$GIVEN_KIND" != python ] && [ -z "$GIVEN_R" ]; then find_project_r "$GIVEN_FOLDER"; fi
printf 'atelier-r %s\n' "$project_r"
if [ -f "$notebook" ] && [ -z "$is_named" ]; then
  "$jupyter_build/venv/bin/python3" -I -c "$GIVEN_PRINT_MISSING_KERNEL" "$notebook" 2>/dev/null
fi
if [ -n "$GIVEN_PRINT_PARAMETERS" ]; then
  "$jupyter_build/venv/bin/python3" -I -X utf8 -c "$GIVEN_PRINT_PARAMETERS" "$GIVEN_KIND" "$GIVEN_FILE" 2>/dev/null
fi

find_r_program
PATH=${environment:+$environment/bin:}$PATH
print_python 'atelier-program '
print_r 'atelier-program '
