# shellcheck shell=sh
# Records the files for the job's readers as they are now. The caller includes messages.sh.
. "$ATELIER_RUNTIME/jobs/scripts/reader-files.sh"

# A subshell, because the user may have exported variables with these names.
(
  record=$(reader_record)
  # An earlier task of the array has written it.
  [ ! -e "$record" ] || exit 0
  eval "set -- $GIVEN_PATTERNS"
  if ! { mkdir -p -- "${record%/*}" && { echo before && print_matches "$@"; } >"$record.$$" && mv -- "$record.$$" "$record"; } 2>/dev/null; then
    rm -f -- "$record.$$"
    warn "The readers get no files, because the job cannot write to ${record%/*}."
  fi
  remove_old_records
)
