# shellcheck shell=sh
# Removes the permit $2 and the folder $1, if the attempt has not begun. A file server may repeat a request that it has answered.
cd -- "$1" 2>/dev/null || { [ -d "$3" ] && [ ! -e "$1" ] && echo withdrawn; exit; }
rmdir -- "$2" 2>/dev/null || {
  for any in permit-* run-*; do [ -e "$any" ] && { echo begun; exit; }; done
}
cd /
mv -T -- "$1" "${1%/*}/.old-$2" && rm -rf -- "${1%/*}/.old-$2"
echo withdrawn
