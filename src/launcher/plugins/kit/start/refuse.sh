# shellcheck shell=sh
# Ends a job that cannot start. Descriptor 3, if it is open, takes the reason for the job's status.
atelier_refuse() {
  (printf '%s\n' "$1" >&3) 2>/dev/null
  printf '%s\n' "$1" >&2
  exit 126
}
