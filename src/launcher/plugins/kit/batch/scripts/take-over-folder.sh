# shellcheck shell=sh
# Renames the permit $2 in the folder $1 to $3, so that its attempt cannot begin. Of several processes, only one succeeds.
cd -- "$1" || exit 1
# A file server may repeat a request that it has answered, so the result counts.
mv -T -- "$2" "$3" 2>/dev/null
if [ -d "$3" ]; then echo taken; else echo lost; fi
