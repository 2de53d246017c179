#!/bin/bash
# The script that a batch system runs for a job. Without its permit in the job's folder, it does nothing. batch-script.ts
# gives the values.

. ./take-permit.sh

atelier_take_permit || exit "$GIVEN_NO_PERMIT"
[ "${ATELIER_ROUND:-0}" = 0 ] || atelier_begin_round
# shellcheck source=/dev/null
if . "$GIVEN_VARIABLES_FILE"; then ATELIER_HAS_VARIABLES=yes; else ATELIER_HAS_VARIABLES=; fi
# Further tasks and rounds need the variables too.
if [ -n "$GIVEN_ROUND_VARIABLE" ]; then rm -f -- "$GIVEN_FOLDER"/submission{,-*}; else rm -f -- "$GIVEN_FOLDER"/submission*; fi

. ./drain-output.sh
. ./end-cause.sh
. ./measure-job.sh
. ./relay-signals.sh
. ./start.sh

atelier_variables() { export ATELIER_DIRECTORY="$GIVEN_FOLDER" "${ATELIER_VARIABLES[@]}"; }

# credentials/keep-fresh.sh puts the job's credentials here, or a link to their folder. Its own removal may come too late,
# because a batch system kills the remaining processes of a job when this script ends.
export ATELIER_CREDENTIAL_LINK=$GIVEN_FOLDER/credentials-$ATELIER_TASK
atelier_remove_credentials() {
  # The job's own variables may have changed the exported path.
  local PATH=/usr/local/bin:/usr/bin:/bin link=$GIVEN_FOLDER/credentials-$ATELIER_TASK
  [ ! -d "$link" ] || rm -rf -- "$(readlink -f -- "$link")" "$link"
}

# Sends SIGTERM to the job's process group when its user asks for a stop. The pattern makes the shell read the folder,
# because the client of a file server remembers that a name was missing.
atelier_poll_for_stop() {
  PATH=/usr/local/bin:/usr/bin:/bin
  atelier_trap ''
  while kill -0 $$; do
    for file in "$GIVEN_FOLDER"/sto[p]; do [ ! -e "$file" ] || { kill -TERM 0; return; }; done
    sleep 1
  done
}

# Ends the job with the exit code $1.
atelier_end() {
  atelier_trap ''
  if [ -n "$ATELIER_COMPANION" ]; then kill "$ATELIER_COMPANION" 2>/dev/null; fi
  kill -KILL "${ATELIER_WATCHERS[@]}" 2>/dev/null
  exec 3>&-
  atelier_remove_credentials
  atelier_finish_output
  atelier_store_cause
  [ -n "$ATELIER_TASK" ] || atelier_store_ticks "$GIVEN_FOLDER"
  [ -n "$ATELIER_TASK" ] || atelier_store_peak "$GIVEN_FOLDER"
  atelier_store_exit_code "$1"
  case " $GIVEN_RESERVED_CODES " in *" $1 "*) exit 1 ;; esac
  exit "$1"
}

atelier_exit_by_signal() { exit $((128 + $1)); }

atelier_become_program() {
  exec </dev/null 2>&3 3>&-
  [ ! -e "$GIVEN_FOLDER/stop" ] || exit 143
  if [ -n "$GIVEN_INPUT" ]; then exec < <(printf %s "$GIVEN_INPUT"); fi
  exec "${GIVEN_COMMAND[@]}"
}

# Runs a function in the background until the job ends.
atelier_watch() {
  "$@" </dev/null >/dev/null 2>&1 &
  ATELIER_WATCHERS+=("$!")
  # The shell would report its end.
  disown
}

ATELIER_COMPANION='' ATELIER_WITNESS='' ATELIER_WATCHERS=()
exec 3>&-
atelier_drain_output
# After a signal without a trap, the trap of EXIT would get the status of the last command, often 0.
atelier_trap atelier_exit_by_signal numbered
trap 'atelier_end "$?"' EXIT
if [ -n "$GIVEN_POLLS_FOR_STOP" ]; then atelier_watch atelier_poll_for_stop; fi
if [ -n "$GIVEN_IS_MEASURED" ] && [ -n "$ATELIER_ID" ] && [ -z "$ATELIER_TASK" ]; then
  atelier_watch atelier_measure "$GIVEN_ID_VARIABLE=$ATELIER_ID" "$GIVEN_FOLDER/usage"
fi

# Batch systems set few variables of a login, or take them from the submission or the queue.
IFS=: read -r USER _ _ _ _ _ SHELL < <(getent passwd "$UID")
export HOME="$GIVEN_HOME" USER LOGNAME="$USER" SHELL="${SHELL:-/bin/sh}"
eval "$GIVEN_PRELUDE"
[ ! -e "$GIVEN_FOLDER/stop" ] || exit 143
[ -n "$ATELIER_HAS_VARIABLES" ] || atelier_refuse "The variables of the job are gone. Submit it again."
atelier_start "$GIVEN_DIRECTORY"

# The shell would report a signal with the whole command, so only the program gets standard error.
exec 3>&2 2>/dev/null
if [ -n "$GIVEN_COMPANION" ]; then
  { atelier_trap ''; trap - TERM; eval "$GIVEN_COMPANION"; } </dev/null >&3 3>&- &
  ATELIER_COMPANION=$!
fi

atelier_start_witness
atelier_run_with_signals atelier_become_program
