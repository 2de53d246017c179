# shellcheck shell=bash
# Notes what has ended a job from outside. Its program may exit with 0 on the signal, and batch systems soon forget a job.

# Starts a process outside the job's process group. It gets the SIGTERM of a shutdown, but not that of a script's `kill 0`.
atelier_start_witness() {
  set -m
  PATH=/usr/local/bin:/usr/bin:/bin command tail -f --pid=$$ /dev/null </dev/null >/dev/null 2>&1 3>&- &
  ATELIER_WITNESS=$!
  set +m
}

# Ends the witness, and returns whether both it and this shell got SIGTERM.
atelier_was_terminated() {
  [ -n "$ATELIER_WITNESS" ] || return 1
  # If a signal arrives just as bash collects the witness, bash forgets that. `wait` would then never return.
  if kill -KILL -- "-$ATELIER_WITNESS"; then
    wait "$ATELIER_WITNESS"
    [ $? = 143 ] || return 1
  fi
  [ -n "${ATELIER_RECEIVED[15]}" ]
}

# Stores the cause as a name in the job's folder, if there is one. end-causes.ts has the words.
atelier_store_cause() {
  local PATH=/usr/local/bin:/usr/bin:/bin cause stops=("$GIVEN_FOLDER"/sto[p])
  cause=$(eval "$GIVEN_END_CAUSE")
  if atelier_was_terminated; then cause=${cause:-signal}; fi
  if [ -e "${stops[0]}" ]; then cause=stop; fi
  [ -z "$cause" ] || : >"$GIVEN_FOLDER/cause-$ATELIER_TASK.$cause"
}
