#!/bin/sh
# Starts rsession for RStudio Server or the front. RStudio Server passes on almost none of its environment, so this script
# restores that of the session. Variables of the caller take precedence.
data=${0%/*}
given=$(export -p)
# shellcheck source=/dev/null
. "$data/environment"
eval "$given"
# rsession would show its log in the console of R.
unset RS_LOGGER_TYPE

# The first project would override every later switch of project.
if [ -e "$data/first-start" ]; then
  # shellcheck source=/dev/null
  . "$data/first-start"
  rm -f -- "$data/first-start"
else
  rm -f -- "$ATELIER_DIRECTORY/untrusted"
fi
. ../../../environments/user-variables.sh
. ./shared-project.sh

# An R that was killed during a command leaves this mark, and the next R keeps it until its own first command ends.
for mark in "$RSTUDIO_DATA_HOME"/sessions/active/*/proper*/executing; do
  if [ -f "$mark" ]; then { printf 0 >"$mark"; } 2>/dev/null; fi
done

cat "/proc/$$/stat" >"$data/process"
# The library removes itself from this variable.
if [ -n "${ATELIER_PRELOAD:-}" ]; then export LD_PRELOAD="$ATELIER_PRELOAD${LD_PRELOAD:+:$LD_PRELOAD}"; fi
become "$ATELIER_RSESSION" "$@"
