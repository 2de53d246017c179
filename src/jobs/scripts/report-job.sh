# shellcheck shell=sh
# Renders the Quarto or R Markdown document $1. Its parameters follow as NAME=VALUE. It renders a copy with the job's id in
# its name, so that jobs overwrite neither the files of the user nor those of each other.
# shellcheck disable=SC2154
. ./job.sh

enter_job_environment "$1" any
. ./prepare-r.sh
document=$1
shift
copy=${document%.*}.$ATELIER_WORKBENCH_JOB_ID.${document##*.}

case "$document" in
  *.[Qq][Mm][Dd])
    record_programs python r
    command -v quarto >/dev/null || give_up 127 "Quarto is not on this server. An administrator can fix this: atelier ide install rstudio"
    for parameter; do
      shift
      set -- "$@" -P "${parameter%%=*}:${parameter#*=}"
    done
    set -- quarto render "$copy" --metadata embed-resources:true "$@"
    ;;
  *)
    record_programs r
    command -v Rscript >/dev/null || give_up 127 "There is no R on this server: Rscript is not in the path $PATH"
    set -- Rscript -e "$GIVEN_RENDER" "$copy" "$rstudio_build/env/bin" "$@"
    ;;
esac

trap 'rm -f -- "$copy"' EXIT
cp -- "$document" "$copy" || give_up 126 "The job cannot write its report to ${document%/*}. Copy the document to a folder of yours."
(become "$@") &
trap 'kill "$!" 2>/dev/null; exit 143' HUP INT TERM
wait "$!"
