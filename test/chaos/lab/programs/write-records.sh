#!/bin/bash
# Writes numbered records into a folder: odd ones to a file that stays open, and even ones to a new file each. The journal
# hears of a record only after it is written. Arguments: the program's id, the folder, the number of records.
journal=${0%/*}/journal
id=$1
say() { echo "$EPOCHREALTIME $id $*" >>"$journal"; }
fail() {
  say failed "$@"
  exit 1
}
umask 077
cd "$2" || fail to enter "$2"
exec 3>>"records-$id" || fail to open its file
say wrote 0
for ((number = 1; number <= $3; number++)); do
  if ((number % 2)); then echo "$id $number" >&3; else echo "$id $number" >"records-$id-$number"; fi ||
    fail to write in "$(readlink "/proc/$$/cwd")"
  say wrote "$number"
  sleep 1
done
say "done"
