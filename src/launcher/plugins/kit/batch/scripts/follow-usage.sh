# shellcheck shell=bash
# Prints the line in the file $1 every 2 seconds, without starting processes. It ends when its output is closed.
exec 4<> <(:)
while :; do
  read -r -n 100 line <"$1" || line=
  echo "$line" || exit
  read -r -t 2 _ <&4
done
