# shellcheck shell=sh
# sbatch and srun pass the variables of a session on to other hosts, and to jobs that outlive it. So the few small files that
# these variables name are in the home. Each folder there is named after its content and never changes, so all runs share it.
# RStudio's front names this path, and may come from a host's installation of another release. So the file cannot move.

# Prints a checksum of the folder $1. Fails for an empty file, which another task of the same array is just writing.
atelier_checksum() (
  cd -- "$1" || exit
  set --
  links=
  for name in * */* .[!.]*; do
    if [ -L "$name" ]; then links="$links $name=$(readlink -- "$name")"
    elif [ -f "$name" ]; then [ -s "$name" ] && set -- "$@" "$name" || exit
    fi
  done
  sum=$({ printf %s "$links" && cksum -- "$@" </dev/null; } | cksum) && printf %s "${sum%% *}"
)

# Prints the path of the lasting copy of the folder $1. Fails if the home is full, read-only or runs no programs.
atelier_lasting_copy() (
  parent=${HOME:-/nonexistent}/.local/share/atelier/commands
  [ -O "${HOME:-}" ] && sum=$(atelier_checksum "$1") || exit
  if [ ! -d "$parent/$sum" ]; then
    mkdir -p -- "$parent" && new=$(mktemp -d "$parent/.new.XXXXXX") || exit
    cp -RP -- "$1/." "$new" && [ "$(atelier_checksum "$new")" = "$sum" ] && mv -T -- "$new" "$parent/$sum" && new=
    [ -z "$new" ] || rm -rf -- "$new"
  fi
  for name in "$1"/*; do
    [ -e "$parent/$sum/${name##*/}" ] && { [ ! -x "$name" ] || [ -x "$parent/$sum/${name##*/}" ]; } || exit
  done
  printf %s "$parent/$sum"
) 2>/dev/null
