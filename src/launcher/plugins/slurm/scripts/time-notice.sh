# shellcheck shell=bash
# Prints a notice when a tenth of the job's time is left, at most five minutes. An administrator may extend the time limit
# meanwhile, so it asks Slurm again after each wait.
trap 'kill "$ATELIER_SLEEP"; exit' TERM
ATELIER_BEGIN=$(date +%s)
while ATELIER_END=${SLURM_JOB_END_TIME:-$(SLURM_TIME_FORMAT=%s squeue --noheader --jobs="$SLURM_JOB_ID" --format=%e)}; [ "$ATELIER_END" -gt 0 ]; do
  unset SLURM_JOB_END_TIME
  [ $((ATELIER_END - ATELIER_BEGIN)) -lt 31000000 ] || exit
  ATELIER_EARLY=$(((ATELIER_END - ATELIER_BEGIN) / 10))
  ATELIER_LEFT=$((ATELIER_END - (ATELIER_EARLY < 300 ? ATELIER_EARLY : 300) - $(date +%s)))
  if [ "$ATELIER_LEFT" -le 0 ]; then
    printf 'Slurm ends this job at %s, because it then reaches its time limit.\n' "$(date -d "@$ATELIER_END" +%H:%M:%S)"
    exit
  fi
  sleep "$ATELIER_LEFT" >/dev/null & ATELIER_SLEEP=$!
  wait "$ATELIER_SLEEP"
done
