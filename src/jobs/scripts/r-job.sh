# shellcheck shell=sh
# Runs an R file with the chosen R, or the first one in PATH.
. "$ATELIER_RUNTIME/jobs/scripts/job.sh"
. "$ATELIER_RUNTIME/jobs/scripts/first-line.sh"
. "$ATELIER_RUNTIME/jobs/scripts/hidden-copy.sh"
. "$ATELIER_RUNTIME/jobs/scripts/prepare-r.sh"

# shellcheck disable=SC2329 # hold_text runs it.
print_with_prelude() { sed '/^#/d' "$ATELIER_RUNTIME/jobs/scripts/note-packages.R" "$ATELIER_RUNTIME/jobs/scripts/r-prelude.R" && cat -- "$text"; }

enter_job_environment "$text" any
record_programs r
line=
IFS= read -r line <"$text" || :
case "$line" in
  "$(printf '\357\273\277')"*) give_up 126 "$1 begins with a byte-order mark, which R cannot read. Save it as UTF-8 without BOM, or run: sed -i '1s/^\xEF\xBB\xBF//' '$1'" ;;
esac
read_first_line "$text"
if [ -z "$GIVEN_R" ] && names_own_program; then
  warn "This job ignores that the first line of $1 names $named. Choose an R for the job, or submit the file with --kind shell to follow that line."
fi
enter_r_start
choose_file "$1"
shift
set -- "$file" "$@"
# R reads its file piece by piece, so it always gets a copy.
if hold_text print_with_prelude; then
  offer_r_record
  shift
  # R runs the last file that it gets. The first is for commandArgs() and process lists, with R's own way to write spaces.
  set -- "--file=$(printf %s "$file" | sed 's/ /~+~/g')" "$text" "$@"
elif [ -n "$r_start" ]; then
  give_up 126 "The job cannot copy its script, because ${TMPDIR:-/tmp} is full or read-only."
fi

if [ -n "$GIVEN_RSCRIPT" ]; then
  [ -x "$GIVEN_RSCRIPT" ] || give_up 127 "$GIVEN_R_LABEL is not on this server: there is no $GIVEN_RSCRIPT"
  run_file "$GIVEN_RSCRIPT" "$@"
fi
if command -v Rscript >/dev/null 2>&1; then run_file Rscript "$@"; fi
give_up 127 "There is no R on this server: Rscript is not in the path $PATH"
