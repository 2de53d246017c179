# shellcheck shell=sh
# Runs after a job has stored the results in the arguments from $2 on. $1 is `complete`, or `incomplete` for a notebook that
# has failed or ended early.
# shellcheck source=/dev/null # job-input.ts writes this file, so the build must not look for it.
. "$ATELIER_RUNTIME"/values
. "$ATELIER_RUNTIME/jobs/scripts/messages.sh"

# Prints the hosts from which the page $1 loads scripts that may draw figures. Many pages name require.js without using it.
print_script_hosts() {
  harmless=$GIVEN_HARMLESS_SCRIPT
  grep -aq '^[[:space:]]*require(\[' -- "$1" || harmless="$harmless|require"
  grep -aoE "$GIVEN_OUTSIDE_SCRIPT" -- "$1" |
    sed 's#^.*["'\'']\(https*:\)*//##' | grep -viE "$harmless" | sed 's#/.*##' | sort -u | paste -sd ' ' -
}

warn_of_scripts() {
  hosts=$(print_script_hosts "$1")
  [ -z "$hosts" ] ||
    warn "${1##*/} does not contain the scripts from $hosts. Figures that need them are blank on the page Files, and for readers without internet."
}

warn_of_linked_files() {
  files=$(grep -aoE '<(img|iframe) [^<>]*src="[[:alnum:]_./-]+\.[[:alnum:]]+"' -- "$1" | sed 's/.*src="//; s/"$//' | sort -u | head -n 5 | paste -sd ' ' -)
  [ -z "$files" ] || warn "${1##*/} does not contain $files. They are blank on the page Files, and for readers."
}

print_digest() { { sha256sum <"$1"; } 2>/dev/null | cut -c-64; }

# Removes the results that the record $1 lists, unless they have changed.
remove_run() {
  while IFS= read -r line; do
    file=${line#* }
    # The schedule may have followed a move of its folder. The name of a result has the id of its job.
    [ -e "$file" ] || file=$results_folder/${file##*/}
    if [ ! -f "$file" ] || [ -L "$file" ]; then :
    elif [ "$(print_digest "$file")" != "${line%% *}" ]; then note "The earlier result $file stays, because it was changed."
    elif rm -f -- "$file"; then note "Removed the earlier result $file."
    fi
  done <"$1"
  rm -f -- "$1"
}

# Records these results, and removes those of earlier runs. Each outcome has its own count, so failures remove no good result.
keep_last_runs() {
  records=$HOME/.local/state/atelier/schedule-results/$GIVEN_SCHEDULE/$outcome
  if ! { mkdir -p -- "$records" && for file; do printf '%s %s\n' "$(print_digest "$file")" "$file"; done >"$records/$GIVEN_RUN"; } 2>/dev/null; then
    warn "The schedule removes no earlier results, because the job cannot write to $records."
    return
  fi
  set -- "$records"/*
  while [ $# -gt "$GIVEN_KEEP" ]; do
    # The job knows nothing about the mails of later runs, which may have overtaken it.
    [ "$1" != "$records/$GIVEN_RUN" ] || break
    case " $GIVEN_UNMAILED " in
      *" ${1##*-} "*) note "The results of job ${1##*-} stay until their mail is sent." ;;
      *) remove_run "$1" ;;
    esac
    shift
  done
}

outcome=$1
shift
results_folder=${1%/*}
for file; do
  case "$file" in *.html) warn_of_scripts "$file" && warn_of_linked_files "$file" ;; esac
done
if [ -n "$GIVEN_KEEP" ]; then keep_last_runs "$@"; fi
