# shellcheck shell=bash
# Runs a job's program as if it were the batch script itself: it gets each signal once. Batch systems send some signals only to
# the script, as `scancel --batch` does, and others to all processes.
. ./signals.sh

# Calls the function $1 with the number of each signal, also of URG and WINCH, which end no process. Not of CONT: Slurm sends it
# just before the signal of --signal, and `wait` keeps only the highest of several signals that arrive together.
atelier_on_signals() {
  local signal
  atelier_trap "$1" numbered
  # shellcheck disable=SC2064 # The action is an argument.
  for signal in 23 28; do trap "$1 $signal" "$signal"; done
}

# The note expires, because `wait` can lose one of several signals that arrive together.
atelier_note_shared() { ATELIER_SHARED[$1]=$((SECONDS + 10)); }
atelier_is_shared() { ((ATELIER_SHARED[$1] > SECONDS)); }
# shellcheck disable=SC2034 # For end-cause.sh.
atelier_ask_relay() { ATELIER_RECEIVED[$1]=yes; echo "$1" >&5; }

# Sends the signals in its input to the program. If this process gets a signal too, the program already has it.
atelier_relay() {
  local program signal
  atelier_on_signals atelier_note_shared
  echo ready >&4
  read -r program <&6
  while read -r signal; do
    # A batch system may signal one process after the other. No sleep(1), because bash drops traps if SIGINT ends a command.
    atelier_is_shared "$signal" || read -r -t 0.2 _ <&6
    atelier_is_shared "$signal" || kill -n "$signal" "$program"
    ATELIER_SHARED[signal]=0
  done
}

# Runs the function $1, which becomes the program, and returns its exit code. Three pipes carry the exit code (4), signals (5)
# and the program's pid (6). Only `wait` lets traps run at once, but it can lose an exit code that arrives with a signal.
atelier_run_with_signals() {
  exec 4<> <(:) 6<> <(:)
  exec 5<> >(exec >/dev/null 2>&1 3>&-; atelier_relay)
  read -r _ <&4
  atelier_on_signals atelier_ask_relay
  (
    atelier_trap :
    (echo "$BASHPID" >&6; exec 4>&- 5>&- 6>&-; "$1")
    echo "$?" >&4
  ) &
  while kill -0 "$!"; do wait "$!"; done
  atelier_trap ''
  # If that shell was killed, this line is the first.
  echo 137 >&4
  read -r ATELIER_CODE <&4
  return "$ATELIER_CODE"
}
