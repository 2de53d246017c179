# shellcheck shell=sh
# Sets `text` to the path of what the job runs for its file $1: the submitted text, or else the file. The submitted text has
# GIVEN_TEXT_BYTES, and arrives in base64 on standard input, because all accounts can read arguments.

# Makes the output of the command in the arguments the new `text`. Its file has no name, so nothing changes it or leaves it
# behind. Fails on a full disk.
hold_text() {
  held=$(mktemp 2>/dev/null || mktemp -p "${ATELIER_DIRECTORY:-/tmp}" 2>/dev/null) || return 1
  if ! "$@" >"$held" 2>/dev/null; then
    rm -f -- "$held"
    return 1
  fi
  exec 9<"$held"
  rm -f -- "$held"
  text=/dev/fd/9
}

# Prints the line $1 without its end, and then the text.
print_with_prefix() { printf %s "$1" && cat -- "$text"; }

# Returns whether the file $1 differs from the text. Small images lack cmp.
has_changed() {
  [ "$text" != "$1" ] && [ "$({ sha256sum <"$1"; } 2>/dev/null)" != "$(sha256sum <"$text")" ]
}

# Prints how many seconds after the submission the file $1 last changed, or 0 if that is unknown.
changed_after() {
  echo $(($(stat -L -c %Z -- "$1" 2>/dev/null || echo "$GIVEN_SUBMITTED_AT") - GIVEN_SUBMITTED_AT))
}

tell_of_change() { tell "$1 has changed since the submission. This job runs the submitted text."; }

require_file() {
  [ -e "$1" ] || give_up 127 "There is no file $1 on this server, or you may not enter its folder."
  [ ! -d "$1" ] || give_up 126 "$1 is a folder, not a file."
  [ -r "$1" ] || give_up 126 "You may not read the file $1."
}

if ! { [ -n "$GIVEN_TEXT_BYTES" ] && hold_text base64 -d && [ "$(wc -c <"$text")" -eq "$GIVEN_TEXT_BYTES" ]; }; then
  text=$1
  require_file "$1"
  if [ -n "$GIVEN_SUBMITTED_AT" ] && [ "$(changed_after "$1")" -gt 0 ]; then
    tell "$1 has changed since the submission. This job runs the changed file, because it has no copy of the submitted text."
  fi
elif [ -n "$GIVEN_IS_EXTERNAL" ] && [ -r "$1" ] && [ "$(changed_after "$1")" -lt -300 ]; then
  # The user has not edited the file, but this cluster may have another one at the same path. The margin is for clocks.
  if [ "$GIVEN_KIND" != notebook ] && has_changed "$1"; then
    tell "$1 in this cluster differs from the file on the page Files. This job runs the file of the cluster."
  fi
  hold_text cat -- "$1" || text=$1
fi
exec <"${ATELIER_INPUT:-/dev/null}"
unset ATELIER_INPUT
