# shellcheck shell=sh
# Renders the Quarto or R Markdown document $1. Its parameters follow as NAME=VALUE.
# shellcheck disable=SC2154
. "$ATELIER_RUNTIME/jobs/scripts/job.sh"
. "$ATELIER_RUNTIME/jobs/scripts/hidden-copy.sh"
. "$ATELIER_RUNTIME/jobs/scripts/prepare-r.sh"
. "$ATELIER_RUNTIME/jobs/scripts/quarto-project.sh"
. "$ATELIER_RUNTIME/jobs/scripts/render-quarto.sh"
. "$ATELIER_RUNTIME/jobs/scripts/results-folder.sh"

# Waits for the user's other jobs that render $1, because they write the same intermediate files. NFS locks only files that
# are open for writing.
take_turn() {
  lock=$home/.local/state/atelier/report-locks/$(printf %s "$1" | sha256sum | cut -c-32)
  if { mkdir -p -- "${lock%/*}" && true >>"$lock"; } 2>/dev/null; then exec 8>>"$lock"; else exec 8<"$document"; fi
  if problem=$(flock -n 8 2>&1); then return 0; fi
  if [ -n "$problem" ]; then
    warn "Do not render $1 in two jobs at once, because this job cannot lock it: $problem"
  else
    note "Waiting for another job that renders $1."
    run flock 8
  fi
}

# Runs a command in the background, so that a signal ends the job at once.
run() {
  (become "$@") &
  wait "$!"
}

# Sets `report` to the path of the job's report with the ending $1.
name_report() {
  report=${stem##*/}.$GIVEN_RESULT_MARK.$1
  case "$1" in md | ipynb) report=$page_prefix$report ;; esac
  report=${GIVEN_RESULTS_FOLDER:-${document%/*}}/$report
}

# Creates the empty report, so that what is written to it has the rights of its folder.
begin_report() { (umask "$results_umask" && true >"$report"); }

after_results() { /bin/sh "$ATELIER_RUNTIME/jobs/scripts/after-results.sh" complete "$@" 8<&- || :; }

document=$1
shift
enter_job_environment "$text" any
[ -w "${document%/*}/" ] || give_up 126 "The job cannot write its report to ${document%/*}. Copy the document to a folder of yours."
prepare_results_folder "$document"
stem=$(cd -P -- "${document%/*}/" && pwd)/$(basename -- "${document%.*}")
find_quarto_project "$stem"
export ATELIER_RESULT="${GIVEN_RESULTS_FOLDER:-${document%/*}}/${stem##*/}.$GIVEN_RESULT_MARK"
scratch=$(mktemp -d)
trap 'restore_figures || :; remove_copy; rm -rf -- "$scratch"; atelier_remove_runtime' EXIT
trap 'kill "${!:-}" 2>/dev/null || :; exit 143' HUP INT TERM

case "$document" in
  *.[Qq][Mm][Dd])
    record_programs python r
    command -v quarto >/dev/null || give_up 127 "Quarto is not on this server. An administrator can fix this: atelier ide install rstudio"
    render_quarto "$@"
    ;;
  *)
    record_programs r
    command -v Rscript >/dev/null || give_up 127 "There is no R on this server: Rscript is not in the path $PATH"
    enter_r_start
    take_turn "$stem"
    choose_file "$document"
    export ATELIER_REPORT_NAME="${stem##*/}"
    offer_r_record
    export ATELIER_NOTE_R="$ATELIER_RUNTIME/jobs/scripts/note-packages.R"
    run Rscript "$ATELIER_RUNTIME/jobs/scripts/render-report.R" "$file" "$scratch/output" "$@" 8<&- 9<&-
    # The document may have quit R.
    [ -f "$scratch/output" ] || exit 0
    output=$(cat -- "$scratch/output")
    name_report "${output##*.}"
    if [ -z "$GIVEN_RESULTS_FOLDER" ] || [ "$(cd -P -- "$GIVEN_RESULTS_FOLDER" && pwd)" = "${output%/*}" ]; then
      mv -- "$output" "$report"
    else
      begin_report
      cat -- "$output" >"$report"
      rm -f -- "$output"
    fi
    say "The report is $report"
    after_results "$report"
    ;;
esac
