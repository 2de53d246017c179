# shellcheck shell=sh
# The only part of a job that runs as text. It writes the job's part of the runtime into a new folder, so that hosts and images
# need no installation. job-input.ts defines `atelier_write_files`. Names have a prefix, because of the user's variables.
# shellcheck disable=SC2030,SC2031 # The job's own PATH may lack the system's programs, and must stay as it is.
exec </dev/null

# Prints the new folder below $1 that has the files. Each task of an array gets its own.
atelier_unpack() (
  PATH=${PATH:-}:/usr/bin:/bin
  umask 077
  [ -n "$1" ] && cd -- "$1" && folder=$(mktemp -d "$PWD/atelier-runtime.XXXXXX") || exit
  if cd -- "$folder" && atelier_write_files; then printf %s "$folder"; else rm -rf -- "$folder" && exit 1; fi
)

# A job calls this function before it becomes the user's program, because only some plugins clean up after a job.
atelier_remove_runtime() {
  [ -z "${ATELIER_RUNTIME:-}" ] || PATH=${PATH:-}:/usr/bin:/bin rm -rf -- "$ATELIER_RUNTIME" || :
  unset ATELIER_RUNTIME
}

for ATELIER_PARENT in "${ATELIER_DIRECTORY:-}" "${TMPDIR:-}" /tmp /dev/shm; do
  if ATELIER_RUNTIME=$(atelier_unpack "$ATELIER_PARENT" 2>/dev/null); then break; fi
done
if [ -z "$ATELIER_RUNTIME" ]; then
  echo 'atelier: The job cannot write its programs, because its own folder, /tmp and /dev/shm are full or read-only.' >&2
  exit 126
fi
export ATELIER_RUNTIME
trap atelier_remove_runtime EXIT
