# shellcheck shell=sh
# Sets `text` to the path of what the job runs for its file $1: the submitted text, or else the file. GIVEN_TEXT is the
# submitted text in base64, if GIVEN_HAS_TEXT is set.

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

print_submitted() { printf %s "$GIVEN_TEXT" | base64 -d; }

# Returns whether the file $1 differs from the text. Small images lack cmp.
has_changed() {
  [ "$text" != "$1" ] && [ "$({ sha256sum <"$1"; } 2>/dev/null)" != "$(sha256sum <"$text")" ]
}

# Returns whether stat, with these arguments, shows a change after the submission. That of BusyBox has only whole seconds.
is_newer() {
  changed_at=$(stat -c %.3Z "$@" 2>/dev/null) || return 1
  case "$changed_at" in *[.,]*) changed_at=${changed_at%[.,]*}${changed_at#*[.,]} ;; *) changed_at=${changed_at}000 ;; esac
  [ "$changed_at" -gt "$GIVEN_SUBMITTED_MS" ]
}

# Returns whether the file $1, or a link in its path, has changed after the submission.
was_touched() {
  if is_newer -L -- "$1"; then return 0; fi
  while [ -n "$1" ]; do
    if [ -L "$1" ] && is_newer -- "$1"; then return 0; fi
    set -- "${1%/*}"
  done
  return 1
}

# Ends the job because it cannot run the submitted text of the file $1, for the reason $2.
refuse_changed() {
  [ -n "$GIVEN_SCHEDULE" ] ||
    give_up 126 "$1 has changed since the submission, and $2. Run the job again, and do not change the file until the job starts."
  refuse_fallback "$1 has changed while this job of a schedule waited."
}

# Ends a job without a submitted text if its file $1 has changed.
require_untouched() {
  if [ "$text" = "$1" ] && [ -n "$GIVEN_SUBMITTED_MS" ] && was_touched "$1"; then
    refuse_changed "$1" 'the job has no copy of the submitted text'
  fi
}

require_file() {
  [ -e "$1" ] || give_up 127 "There is no file $1 on this server, or you may not enter its folder."
  [ ! -d "$1" ] || give_up 126 "$1 is a folder, not a file."
  [ -r "$1" ] || give_up 126 "You may not read the file $1."
}

if ! { [ -n "$GIVEN_HAS_TEXT" ] && hold_text print_submitted; }; then
  text=$1
  require_file "$1"
  require_untouched "$1"
fi
