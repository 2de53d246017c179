#!/bin/sh
# Saves results in the working directory until SIGTERM, and prints the number of each saved one. With the argument `log`, it
# also appends to a file that it keeps open.
trap 'is_stopped=yes' TERM
if [ "$1" = log ]; then exec 3>>writer-log; fi
echo started
n=0 is_stopped='' is_last=''
# One more round after the signal, so that each test has a result from after its operation.
while [ -z "$is_last" ]; do
  is_last=$is_stopped n=$((n + 1))
  if echo "$$-$n" >"writer-draft" && mv "writer-draft" "writer-$$-$n"; then echo "file $$-$n"; fi
  if [ "$1" = log ] && echo "$$-$n" >&3; then echo "line $$-$n"; fi
  sleep 0.002
done
