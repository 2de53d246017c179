# shellcheck shell=sh
# Becomes the container program $1 with the command $2 (exec or run) on a compute node. $3 is the directory of the IDEs, which
# a node may lack. $4 has the names of the job's own variables. $5 is not empty for Atelier's sessions and jobs. The other
# arguments follow. Variables have a prefix, because the container inherits them.
. ../../kit/images/prefer-image.sh

if ! command -v "$1" >/dev/null; then
  printf 'Cannot start the container, because %s has no program %s. An administrator can set container-program or modules.\n' "$(uname -n)" "$1" >&2
  exit 127
fi
ATELIER_PROGRAM=$1 ATELIER_COMMAND=$2 ATELIER_IDES=$3 ATELIER_NAMES=$4 ATELIER_IS_OURS=$5
shift 5
# For start-in-container.sh.
for ATELIER_NAME in $ATELIER_NAMES; do eval "export ATELIER_OWN_$ATELIER_NAME=\"\$$ATELIER_NAME\""; done
# The login has chosen these for the compute node.
# shellcheck disable=SC2086 # A list of names.
if [ -n "$ATELIER_IS_OURS" ]; then unset $ATELIER_CHOICE_NAMES; fi
if [ -d "$ATELIER_IDES" ]; then
  set -- --bind "$ATELIER_IDES:$ATELIER_IDES:ro" "$@"
  # The IDEs may be links to a shared installation, whose entries are links too.
  for ATELIER_LINK in "$ATELIER_IDES"/*; do
    if [ ! -L "$ATELIER_LINK" ] || [ ! -d "$ATELIER_LINK" ]; then continue; fi
    for ATELIER_TARGET in "$(readlink -- "$ATELIER_LINK")" "$(readlink -f -- "$ATELIER_LINK")"; do
      case "$ATELIER_TARGET" in /*) ;; *) ATELIER_TARGET=$(realpath -s -- "$ATELIER_IDES/$ATELIER_TARGET") ;; esac
      case "$ATELIER_TARGET" in "$ATELIER_IDES"/*) continue ;; esac
      case " $* " in *" $ATELIER_TARGET:$ATELIER_TARGET:ro "*) ;; *) set -- --bind "$ATELIER_TARGET:$ATELIER_TARGET:ro" "$@" ;; esac
    done
  done
fi
# Jupyter runs with the node's Python and libraries from there, whatever the image contains: see container-python.sh.
export ATELIER_HOST_ROOT=/.atelier-host
exec "$ATELIER_PROGRAM" --quiet "$ATELIER_COMMAND" --bind "/:$ATELIER_HOST_ROOT" "$@"
