#!/bin/bash
# The job of the simulated users. It prints numbered lines, ten in a second, and reports its beginning and its end to the
# run. Arguments: the file of the reports, its mark, and the number of lines. rules/jobs.ts knows its output.
echo "job-began $(date +%s%3N) $$ $ATELIER_DIRECTORY $2" >>"$1"
# Waits by reading from a silent pipe, because a process for each wait would cost too much.
exec 5<> <(:)
for ((line = 0; line < $3; line++)); do
  if ((line % 10 == 9)); then
    printf '%s err %060d\n' "$2" "$line" >&2
  else
    printf '%s out %060d\n' "$2" "$line"
  fi
  read -r -t 0.1 -u 5
done
echo "job-done $(date +%s%3N) $$" >>"$1"
