# shellcheck shell=sh
# Runs one command after another. A command arrives as a line for each word, and ends with an empty line. Its output is
# followed by a line with the mark in $1 and the exit code. The program ends with its input.
mark=$1
set --
while IFS= read -r word; do
  if [ -n "$word" ]; then
    set -- "$@" "$word"
  else
    "$@" </dev/null
    printf '\n%s %s\n' "$mark" "$?"
    set --
  fi
done
