# shellcheck shell=sh
# Runs an R file with the chosen R, or the first one in PATH.
. ./job.sh
. ./prepare-r.sh

enter_job_environment "$text" any
record_programs r
line=
IFS= read -r line <"$text" || :
case "$line" in
  "$(printf '\357\273\277')"*) give_up 126 "$1 begins with a byte-order mark, which R cannot read. Save it as UTF-8 without BOM, or run: sed -i '1s/^\xEF\xBB\xBF//' '$1'" ;;
esac
if has_changed "$1"; then tell_of_change "$1"; fi
enter_r_start
# R reads its file piece by piece, so it always gets a copy.
if hold_text print_with_prefix "$GIVEN_R_PRELUDE"; then
  file=$1
  # R's own way to write spaces.
  ATELIER_FILE=--file=$(printf %s "$file" | sed 's/ /~+~/g')
  export ATELIER_FILE
  shift
  set -- "$text" "$@"
  # For process lists. R runs the last file that it gets.
  if [ -f "$file" ] && [ -r "$file" ]; then set -- "$ATELIER_FILE" "$@"; fi
elif [ -n "${ATELIER_R_START:-}" ] || has_changed "$1"; then
  give_up 126 "The job cannot copy its script, because ${TMPDIR:-/tmp} is full or read-only."
fi

if [ -n "$GIVEN_RSCRIPT" ]; then
  [ -x "$GIVEN_RSCRIPT" ] || give_up 127 "$GIVEN_R_LABEL is not on this server: there is no $GIVEN_RSCRIPT"
  become "$GIVEN_RSCRIPT" "$@"
fi
if command -v Rscript >/dev/null 2>&1; then become Rscript "$@"; fi
give_up 127 "There is no R on this server: Rscript is not in the path $PATH"
