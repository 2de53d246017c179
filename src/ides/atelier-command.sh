# shellcheck shell=sh source=/dev/null
# The command `atelier` in sessions. $0 is bin/atelier in the session's folder.
. "${0%/*}/../values"
if [ ! -x "$GIVEN_NODE" ] || [ ! -r "$GIVEN_MAIN" ]; then
  echo "atelier: Your account cannot run this program. An administrator must give all accounts read access to $GIVEN_MAIN and execute access to $GIVEN_NODE." >&2
  exit 1
fi
# The user's options for Node are not for this program: VS Code sets them to debug programs in its terminals.
unset NODE_OPTIONS
export ATELIER_COMMAND=atelier
exec "$GIVEN_NODE" "$GIVEN_MAIN" "$@"
