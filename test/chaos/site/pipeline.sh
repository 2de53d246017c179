#!/bin/bash
# A job of a pipeline. Arguments: the file of the reports, the pipeline, and `step` or its row. The row `flaky` fails once.
report() { echo "pipeline $(date +%s%3N) $ATELIER_WORKBENCH_JOB_ID $2 $3 $4" >>"$1"; }
report "$@" began
if [ "$3" = flaky ] && [ "$(grep -c " $2 flaky began" "$1")" = 1 ]; then exit 1; fi
report "$@" succeeded
