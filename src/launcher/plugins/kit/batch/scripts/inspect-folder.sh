# shellcheck shell=sh
# Prints what is in the folder $1 of the home $2. The first line has the time of the job's last sign of life.
if cd -- "$1" 2>/dev/null; then
  echo "here $(stat -c %Y -- exit-* usage 2>/dev/null | sort -n | tail -n 1)"
  for name in *; do printf '%s/' "$name"; done
  echo
  head -c 8 exit-code 2>/dev/null | tr -d '\n'
  echo
  head -c 262144 job.json 2>/dev/null
  exit 0
fi
[ -d "$2" ] && [ ! -e "$1" ] && echo missing
