# shellcheck shell=bash
# Decides whether this run of a job's script may begin. folder-state.ts describes the names. A file server may repeat a request
# that it has answered, so only the result of each change counts.

ATELIER_ID=${GIVEN_ID_VARIABLE:+${!GIVEN_ID_VARIABLE}}
ATELIER_TASK=${GIVEN_TASK_VARIABLE:+${!GIVEN_TASK_VARIABLE}}
ATELIER_ROUND=${GIVEN_ROUND_VARIABLE:+${!GIVEN_ROUND_VARIABLE}}

# The name is unique, because a controller that was killed may start the same job a second time.
atelier_take_permit() {
  local job=$GIVEN_FOLDER/run-${ATELIER_ID:-$GIVEN_PERMIT} own=$HOSTNAME.$$ runs
  mv -T -- "$GIVEN_FOLDER/$GIVEN_PERMIT" "$job.$own" 2>/dev/null
  [ -n "$GIVEN_ROUND_VARIABLE" ] || { [ -d "$job.$own" ]; return; }
  # Another task or round of the same job may have taken the permit.
  runs=("$job".*)
  [ -d "${runs[0]}" ] || return
  local part=$GIVEN_FOLDER/part-$ATELIER_TASK.${ATELIER_ROUND:-0}
  ln -s -- "$own" "$part" 2>/dev/null
  [ "$(readlink -- "$part")" = "$own" ]
}

# Removes the result of the previous round, and marks the new round in the output.
atelier_begin_round() {
  rm -f -- "$GIVEN_FOLDER/exit-code" "$GIVEN_FOLDER"/{exit,cause}-"$ATELIER_TASK".*
  printf '[… Round %s begins on %s at %(%F %T)T …]\n' $((ATELIER_ROUND + 1)) "$HOSTNAME" -1 >&2
}

# Stores the exit code $1, which outlives the batch system's memory of the job.
atelier_store_exit_code() {
  if [ -n "$ATELIER_TASK" ]; then
    : >"$GIVEN_FOLDER/exit-$ATELIER_TASK.$1"
  else
    echo "$1" >"$GIVEN_FOLDER/exit-code"
  fi
}
