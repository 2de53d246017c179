# shellcheck shell=sh
# Renders the Quarto or R Markdown document $1. Its parameters follow as NAME=VALUE. It renders the user's own file, because
# projects, links and listings know a document by its name.
# shellcheck disable=SC2154
. ./job.sh
. ./prepare-r.sh
. ./render-quarto.sh

# Waits for the user's other jobs that render $1, because they write the same intermediate files. NFS locks only files that
# are open for writing.
take_turn() {
  lock=$home/.local/state/atelier/report-locks/$(printf %s "$1" | sha256sum | cut -c-32)
  if { mkdir -p -- "${lock%/*}" && true >>"$lock"; } 2>/dev/null; then exec 8>>"$lock"; else exec 8<"$document"; fi
  if problem=$(flock -n 8 2>&1); then return 0; fi
  if [ -n "$problem" ]; then
    tell "Do not render $1 in two jobs at once, because this job cannot lock it: $problem"
  else
    tell "Waiting for another job that renders $1."
    run flock 8
  fi
}

# Runs a command in the background, so that a signal ends the job at once.
run() {
  (become "$@") &
  wait "$!"
}

# Prints how the document differs from the submitted text, so that the job's page has what ran.
check_document() {
  require_file "$document"
  if has_changed "$document"; then
    tell "$document has changed since the submission. This job renders the changed file:"
    diff -u -L submitted -L rendered -- "$text" "$document" >&2 2>/dev/null || :
  fi
  exec 9<&-
}

document=$1
shift
require_file "$document"
enter_job_environment "$text" any
[ -w "${document%/*}/" ] || give_up 126 "The job cannot write its report to ${document%/*}. Copy the document to a folder of yours."
stem=$(cd -P -- "${document%/*}/" && pwd)/$(basename -- "${document%.*}")
scratch=$(mktemp -d)
trap 'restore_figures || :; rm -rf -- "$scratch"' EXIT
trap 'kill "${!:-}" 2>/dev/null || :; exit 143' HUP INT TERM
printf %s "$GIVEN_RENDER" >"$scratch/render.R"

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
    check_document
    run Rscript "$scratch/render.R" "$document" "$rstudio_build/env/bin" "$@" 8<&-
    ;;
esac
