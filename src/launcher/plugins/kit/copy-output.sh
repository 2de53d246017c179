# shellcheck shell=sh
# Runs a command, and copies its output with tee(1) to the files in the first two arguments, if they are set. It runs
# as the job's account, whose permissions apply to these files. tee ignores signals, so that it also copies the last
# output of a stopped job.
. ./start/signals.sh

copy() {
  mkfifo -m 600 "$1" || exit 126
  (atelier_trap ''; exec tee -- "$2" < "$1") &
}
out=$1 err=$2
shift 2
if [ -n "$err" ]; then
  copy "$ATELIER_DIRECTORY/.stderr" "$err" >&2
  exec 2> "$ATELIER_DIRECTORY/.stderr"
fi
if [ -n "$out" ]; then
  copy "$ATELIER_DIRECTORY/.stdout" "$out"
  exec > "$ATELIER_DIRECTORY/.stdout"
fi
exec "$@"
