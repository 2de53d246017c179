# shellcheck shell=sh
# Prints a word for the problem, or three lines: the time in ms for $3 files, whether programs can run, and the real path
# of the home.
# $1 is the home directory, $2 a new folder in it.
say() { echo "$1"; exit 0; }
[ -e "$1" ] || say missing
[ -d "$1" ] || say no-folder
[ -O "$1" ] || say strange
mkdir "$1/$2" 2>/dev/null || say closed
trap 'cd /; rm -rf "$1/$2"' EXIT
cd "$1/$2" || say closed
set -C
(: >lock) 2>/dev/null || say full
(: >lock) 2>/dev/null && say no-locks
mv lock renamed && [ -e renamed ] && [ ! -e lock ] || say no-rename
# On NFS, this asks the server for the kind of lock that SQLite needs.
! command -v flock >/dev/null || flock -n renamed true 2>/dev/null || say no-server-locks
began=$(date +%s%N)
for file in $(seq "$3"); do echo "$file" >"$file" || say full; done
ended=$(date +%s%N)
echo $(((ended - began) / 1000000))
if chmod u+x renamed && [ ! -x renamed ]; then echo noexec; else echo exec; fi
cd -P .. && pwd
