#!/bin/sh
# Takes the place of setpriv in the private machine. A session becomes the plain IDE at once, without its login shell and
# its start script, which would cost more than everything that the benchmark measures. Other jobs run as usual.
index=0 job='' directory='' socket='' is_session=''
while [ "$index" -lt "${ATELIER_ENV_COUNT:-0}" ]; do
  eval "entry=\$ATELIER_ENV_$index"
  # shellcheck disable=SC2154 # Set by eval.
  case $entry in
    ATELIER_JOB_ID=*) job=$entry ;;
    ATELIER_DIRECTORY=*) directory=$entry ;;
    ATELIER_SOCKET=*) socket=$entry ;;
    JUPYTER_TOKEN=*) is_session=yes ;;
  esac
  index=$((index + 1))
done
if [ -z "$is_session" ]; then exec /usr/bin/setpriv "$@"; fi
# The node waits for this line.
echo 'atelier: Using no Python and no R' >&2
exec env -i "$job" "$directory" "$socket" /usr/bin/setpriv "$1" "$2" --clear-groups /usr/bin/perl "${0%/*}/plain-ide.pl" 3>&-
