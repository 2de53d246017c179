#!/bin/bash
# Stands in PATH for a command of setup. Runs the real command, and the first time kills setup before it can record that.
caller=$PPID
PATH=${PATH#*:} "$(basename "$0")" "$@"
status=$?
line="$(basename "$0") $*"
# Setup reads the state of the server with these.
case $line in 'nginx -T' | *current_setting*) exit $status ;; esac
step=$(grep -B 2 '"isBegun": true' /var/lib/atelier/setup.json | grep '{' | tail -n 1 | tr -d ' ":{')
if ! grep -qsxF "$step: $line" /root/kills; then
  echo "$step: $line" >> /root/kills
  kill -9 "$caller"
fi
exit $status
