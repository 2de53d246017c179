# shellcheck shell=sh
# Prints /proc/PID/stat and the memory of all processes with the variable $1, given as NAME=VALUE, and then a dot,
# every 5 seconds. It runs without this variable, so that it does not count itself. It ends when its output is closed.
while :; do
  # shellcheck disable=SC2013 # These paths have no spaces.
  for file in $(grep -lszx "$1" /proc/[0-9]*/environ); do
    cat "${file%environ}stat"
    grep -h -e ^VmRSS: -e ^VmSize: "${file%environ}status"
  done 2>/dev/null
  echo . || exit
  sleep 5
done
