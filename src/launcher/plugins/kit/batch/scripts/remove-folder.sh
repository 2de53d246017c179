# shellcheck shell=sh
# Removes the folder $1 if it has a name that begins with one of the others. It may belong to a newer job with the same id.
folder=$1; shift
for mark; do
  for file in "$folder/$mark"*; do [ -e "$file" ] && exec rm -rf -- "$folder"; done
done
exit 0
