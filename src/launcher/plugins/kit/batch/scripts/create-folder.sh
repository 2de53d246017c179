# shellcheck shell=sh
# Creates the folder $1 with a permit $2, the description, which has $3 bytes of standard input, and the submission, all at once.
umask 077
parent=${1%/*}
new=$parent/.new-$2
mkdir -p -- "$parent" || exit 1
if mkdir -- "$new" "$new/$2" && head -c "$3" >"$new/job.json" && cat >"$new/submission"; then
  if mv -T -- "$new" "$1" 2>/dev/null; then echo created; exit 0; fi
  if [ -d "$1" ]; then rm -rf -- "$new"; echo exists; exit 0; fi
fi
rm -rf -- "$new"
exit 1
