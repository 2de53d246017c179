#!/bin/sh
# Runs getent, but names the temporary home for the user of the tests. temporary-home.js installs it as bin/getent.
if [ "$1" != passwd ]; then exec /usr/bin/getent "$@"; fi
found=$(/usr/bin/getent "$@") || exit
printf '%s\n' "$found" |
  awk -F: -v OFS=: -v uid="$(id -u)" -v home="${0%/bin/getent}/home" '$3 == uid { $6 = home } { print }'
