# shellcheck shell=sh
# Starts the SSH front when the first connection arrives. Until then, only a shell waits on a pipe, which the node or the
# agent opens (launcher/agent/ssh-socket.ts).

# Becomes the SSH front, with these arguments.
# shellcheck disable=SC2120 # ssh-only.sh passes an argument.
become_ssh_front() {
  # An IDE opens the home if this folder is gone, but commands for this folder must not run there.
  export ATELIER_FOLDER="$GIVEN_FOLDER"
  # The user's options for Node are for the programs in the session, and not for the front.
  export ATELIER_NODE_OPTIONS="${NODE_OPTIONS:-}"
  unset NODE_OPTIONS
  become "$GIVEN_NODE" "${GIVEN_MAIN%/*}/ssh-front.js" "$@"
}

# Offers SSH with the present environment. $1 is a command that completes this environment.
offer_ssh() {
  [ -n "$GIVEN_OFFERS_SSH" ] || return 0
  # The group of the folder is that of the node.
  mkfifo -m 620 "$ATELIER_DIRECTORY/ssh.wake" 2>/dev/null || return 0
  (wait_for_ssh "${1:-:}" </dev/null >/dev/null 2>&1 &)
}

# shellcheck disable=SC2119 # The front of an IDE has no arguments.
wait_for_ssh() {
  # The job would wait for its pipes.
  exec 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
  cd /
  while { read -r _ || :; } <"$ATELIER_DIRECTORY/ssh.wake"; do
    ("$1"; become_ssh_front) 2>"$ATELIER_DIRECTORY/ssh.log" || sleep 1
  done
}
