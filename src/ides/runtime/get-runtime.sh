# shellcheck shell=sh
# The only part of a session's start that travels as text. It puts the runtime into the session's folder, where no upgrade
# changes it and where it is removed with the session. session-script.ts gives the values.
export ATELIER_RUNTIME="${ATELIER_DIRECTORY:?}/runtime"

# Copies the runtime of this host's installation. The list shows if an upgrade is just adding or removing its files.
atelier_copy_runtime() (
  cp -Rf -- "${GIVEN_RUNTIMES:-${GIVEN_MAIN%/*}/../runtime}/$GIVEN_RUNTIME_ID/." "$ATELIER_RUNTIME" && cd -- "$ATELIER_RUNTIME" || exit
  while read -r file; do [ -s "$file" ] || exit; done <files.txt
)

if ! atelier_copy_runtime 2>/dev/null; then
  echo "atelier: Cannot copy the runtime $GIVEN_RUNTIME_ID from the installation on this host. Waiting for a node to send it." >&2
  rm -rf -- "$ATELIER_RUNTIME"
  NODE_OPTIONS='' "$GIVEN_NODE" -e "$GIVEN_RECEIVER" "$GIVEN_RUNTIME_ID" || exit
fi
