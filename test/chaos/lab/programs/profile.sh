# shellcheck shell=bash
# The ~/.bash_profile of each person. It tells the journal when a job begins, which is before the job reads its script.
if [ -n "${LAB_PROGRAM-}" ]; then echo "$EPOCHREALTIME $LAB_PROGRAM began" >>"$LAB/journal"; fi
