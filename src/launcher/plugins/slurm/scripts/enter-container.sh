# shellcheck shell=sh
# Becomes the container program $1 with the command $2 (exec or run) on a compute node. $3 is the directory of the IDEs, which
# a node may lack. $4 has the names of the job's own variables. The other arguments follow.
# Variables have a prefix, because the container inherits them.
if ! command -v "$1" >/dev/null; then
  printf 'Cannot start the container, because %s has no program %s. An administrator can set container-program or modules.\n' "$(uname -n)" "$1" >&2
  exit 127
fi
ATELIER_PROGRAM=$1 ATELIER_COMMAND=$2 ATELIER_IDES=$3 ATELIER_NAMES=$4
shift 4
# For restore-variables.sh.
for ATELIER_NAME in $ATELIER_NAMES; do eval "export ATELIER_OWN_$ATELIER_NAME=\"\$$ATELIER_NAME\""; done
if [ -d "$ATELIER_IDES" ]; then set -- --bind "$ATELIER_IDES:$ATELIER_IDES:ro" "$@"; fi
# Jupyter runs with the node's Python and libraries from there, whatever the image contains: see container-python.sh.
export ATELIER_HOST_ROOT=/.atelier-host
exec "$ATELIER_PROGRAM" --quiet "$ATELIER_COMMAND" --bind "/:$ATELIER_HOST_ROOT" "$@"
