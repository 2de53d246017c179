# shellcheck shell=sh
# Runs a Python file with unbuffered output: with the chosen Python, the program in its first line, or the user's environment.
. "$ATELIER_RUNTIME/jobs/scripts/job.sh"
. "$ATELIER_RUNTIME/jobs/scripts/first-line.sh"
. "$ATELIER_RUNTIME/jobs/scripts/hidden-copy.sh"

# Returns whether the first line of the file $1 decides, and sets `named` to its command.
follows_first_line() {
  read_first_line "$text"
  names_own_program || return 1
  if [ -n "$GIVEN_PYTHON" ]; then
    note "This job runs $GIVEN_PYTHON_LABEL, which you chose, instead of the first line of $1."
    return 1
  fi
  if [ -n "$GIVEN_IGNORES_FIRST_LINE" ]; then
    warn "This schedule keeps its Python, and ignores that the first line of $1 names $named. To follow that line, run: $GIVEN_RENEW_COMMAND"
    return 1
  fi
  if [ -n "$GIVEN_KEPT_ENVIRONMENT" ]; then
    refuse_fallback "The first line of $1 now names $named, so this job does not use $GIVEN_KEPT_ENVIRONMENT. To accept that, run: $GIVEN_RENEW_COMMAND"
  fi
}

# Sets `program` and `argument` to the words in the first line of the file $1. Ends the job if that program is missing.
require_first_line() {
  read_first_line "$text"
  # Options and variables of env come before its command.
  case "$named" in -* | *=*) return 0 ;; esac
  command -v "$named" >/dev/null ||
    give_up 127 "The first line of $1 names $named, which is not on this server. Correct that line, or choose a Python for the job."
}

if follows_first_line "$1"; then
  enter_job_environment "$text" runner
  require_first_line "$1"
  export PYTHONUNBUFFERED="${PYTHONUNBUFFERED:-1}"
else
  enter_job_environment "$text" any
  record_programs python
  require_no_script_block "$1"
  program=$GIVEN_PYTHON argument=-u
  if [ -z "$program" ]; then
    for program in python3 python ''; do
      if command -v "$program" >/dev/null 2>&1; then break; fi
    done
    [ -n "$program" ] || give_up 127 "There is no Python on this server: python3 and python is not in the path $PATH"
  elif [ ! -x "$program" ]; then
    give_up 127 "$GIVEN_PYTHON_LABEL is not on this server: there is no $GIVEN_PYTHON"
  fi
  record_manifest python "$program"
fi
choose_file "$1"
shift
exec 9<&-
run_file "$program" ${argument:+"$argument"} "$file" "$@"
