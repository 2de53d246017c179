# shellcheck shell=sh
# Runs the allowed command in the arguments, for a job that names files for its readers.
. "$ATELIER_RUNTIME/jobs/scripts/messages.sh"
. "$ATELIER_RUNTIME/jobs/scripts/record-reader-files.sh"
atelier_remove_runtime
exec "$@"
