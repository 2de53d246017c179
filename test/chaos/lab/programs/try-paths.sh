#!/bin/bash
# Prints for each path of the input what this account can do with it.
while read -r path; do
  can=
  [ -r "$path" ] && can=r
  [ -w "$path" ] && can+=w
  echo "$can"
done
