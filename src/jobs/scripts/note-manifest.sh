# shellcheck shell=sh
# Notes what a job runs, for its page; see job-record.ts. $1 is the day's record, and $2 the job's id. Then follows `code FILE`,
# `python PROGRAM` or `r LIBRARY…`. Equal manifests share a file. It includes no other file, because R runs it as text.
PATH=${PATH:-}:/usr/bin:/bin
record=$1 job=$2 kind=$3
shift 3

# A large repository or a slow disk must not hold the job up. Without its locks, Git changes nothing.
run_git() { GIT_OPTIONAL_LOCKS=0 timeout 2 git -c core.fsmonitor=false "$@"; }

# Prints the commit of the current folder, and a checksum of the edits of code in its repository, except those of the file $1.
print_git() {
  at=$PWD
  until [ -e "$at/.git" ]; do
    [ -n "$at" ] || return 0
    at=${at%/*}
  done
  status=$(run_git status --porcelain=v2 --branch --no-ahead-behind --untracked-files=no --ignore-submodules=dirty) || return 0
  commit=${status#'# branch.oid '}
  case "$status" in
    *'
'[12u]' '*)
      echo "git ${commit%%[!0-9a-f]*} changed"
      edits=$(run_git diff --no-ext-diff --no-textconv HEAD -- ':/*.py' ':/*.[Rr]' ':/*.sh' ":(exclude,literal)$1") || return 0
      [ -z "$edits" ] || echo "edits $(printf %s "$edits" | cksum)"
      ;;
    *)
      tracked=$(run_git ls-files -- ":(literal)$1") || return 0
      if [ -n "$tracked" ]; then state=clean; else state=changed; fi
      echo "git ${commit%%[!0-9a-f]*} $state"
      ;;
  esac
}

# Prints checksums of the code beside the file $1. The job runs the submitted text of that file itself.
# Other folders than the usual ones of code may have millions of files, so they are not listed.
print_code() {
  cd -P -- "${1%/*}/" || return 0
  own=${1##*/}
  print_git "$own"
  set --
  for folder in . ./R ./src ./lib ./utils ./scripts ./*/__init__.py ./src/*/__init__.py; do
    folder=${folder%/__init__.py}
    for file in "$folder"/*.py "$folder"/*.[Rr] "$folder"/*.sh; do
      [ $# -lt 200 ] || break 2
      if [ -f "$file" ] && [ "$file" != "./$own" ]; then set -- "$@" "$file"; fi
    done
  done
  [ $# -eq 0 ] || timeout 2 cksum "$@"
}

print_python() { "$1" "$ATELIER_RUNTIME/jobs/scripts/print-packages.py"; }

print_r() {
  for library; do (cd -- "$library" && grep -m 1 '^Version:' /dev/null ./*/DESCRIPTION); done
}

umask 077
manifest=$("print_$kind" "$@")
digest=$(printf %s "$manifest" | cksum)
digest=${digest%% *}-${digest##* }
[ -d "${record%/*}/manifests" ] || mkdir -p -- "${record%/*}/manifests"
# Writes the same bytes again, so that a reader never sees an empty file, and a manifest in use does not expire.
printf '%s\n' "$manifest" 1<>"${record%/*}/manifests/$digest" && echo "$job manifest $kind $digest" >>"$record"
