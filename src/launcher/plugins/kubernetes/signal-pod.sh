# shellcheck shell=sh
# Sends the signal $1 to the first process of each container, but not to the sandbox (process 1) and this shell itself. It uses
# only what every shell has.
signal=$1 result=1
for file in /proc/[0-9]*/stat; do
  read -r stat < "$file" || continue
  pid=${stat%% *}
  # After the name of the program: its state, and its parent.
  # shellcheck disable=SC2086 # Splits the fields.
  set -- ${stat##*) }
  if [ "$2" = 0 ] && [ "$pid" != 1 ] && [ "$pid" != $$ ] && kill -s "$signal" "$pid"; then result=0; fi
done 2> /dev/null
exit $result
