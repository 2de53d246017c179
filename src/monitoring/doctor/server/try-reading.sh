# shellcheck shell=sh
# Prints the arguments that the account cannot read or, for folders, enter.
for path; do
  if [ -d "$path" ]; then [ -x "$path" ]; else [ -r "$path" ]; fi || echo "$path"
done
