# shellcheck shell=sh
# Runs an R file with the chosen R, or the first one in PATH.
. ./job.sh

enter_job_environment "$1" any
record_programs r
line=
IFS= read -r line <"$1" || :
case "$line" in
  "$(printf '\357\273\277')"*) give_up 126 "$1 begins with a byte-order mark, which R cannot read. Save it as UTF-8 without BOM, or run: sed -i '1s/^\xEF\xBB\xBF//' '$1'" ;;
esac
. ./prepare-r.sh

if [ -n "$GIVEN_RSCRIPT" ]; then
  [ -x "$GIVEN_RSCRIPT" ] || give_up 127 "$GIVEN_R_LABEL is not on this server: there is no $GIVEN_RSCRIPT"
  become "$GIVEN_RSCRIPT" "$@"
fi
if command -v Rscript >/dev/null 2>&1; then become Rscript "$@"; fi
give_up 127 "There is no R on this server: Rscript is not in the path $PATH"
