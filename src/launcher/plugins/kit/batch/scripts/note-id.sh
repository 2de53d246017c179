# shellcheck shell=sh
# Creates the empty file $3 in the folder $1, and prints whether the permit $2 is still there.
cd -- "$1" || exit 1
: >"$3"
if [ -d "$2" ]; then echo held; fi
