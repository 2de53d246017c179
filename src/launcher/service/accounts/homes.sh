# shellcheck shell=sh
# Lists the homes in the directory $1 with their owners, or creates one. $2 exists only while that directory is mounted.
# The other arguments are `list`, or `create` with the name and the uid of an account.
set -eu
homes=$1

fail() {
  echo "$1" >&2
  exit 1
}

[ -d "$homes" ] || fail "The directory $homes does not exist. Create or mount it, or change accounts.homes."
[ -e "$2" ] || fail "The home directories are not mounted: $2 is missing."
if [ "$3" = list ]; then
  cd -- "$homes" && [ -r . ] || fail "Cannot read the directory $homes."
  # Not with find, which fails on a draft that gets its name meanwhile, even if it is told to skip drafts.
  for name in * .[!.]*; do
    case $name in .new-*) continue ;; esac
    if [ -e "$name" ] || [ -L "$name" ]; then printf '%s\0' "$name"; fi
  done | xargs -0 -r stat --printf '%u %n\0' --
  exit
fi

home=$homes/$4
uid=$5

is_own_home() { [ "$(stat -L -c %u -- "$home" 2>/dev/null)" = "$uid" ]; }
as_user() { setpriv --reuid "$uid" --regid "$uid" --clear-groups "$@"; }

# Asks for the owner last, because another node may create the home between the two checks.
if [ -e "$home" ] || [ -L "$home" ]; then
  is_own_home || fail "$home belongs to another account. Move it away."
  exit 0
fi

# Under root squash, the directory has a group that may write to it. Only these commands get that group.
group=$(find "$homes/" -maxdepth 0 -perm -g=w ! -gid 0 -printf %G)
in_homes() { if [ -n "$group" ]; then setpriv --reuid "$uid" --regid "$group" --clear-groups "$@"; else "$@"; fi; }

# The home gets its name when it is complete.
draft=$(in_homes mktemp -d "$homes/.new-XXXXXXXX") || fail '(For root squash, see "Accounts that Atelier creates" in the manual.)'
trap 'in_homes rm -rf -- "$draft"' EXIT
if [ -n "$group" ]; then as_user chgrp "$uid" "$draft"; else chown "$uid:$uid" "$draft"; fi
if [ -d /etc/skel ]; then tar -C /etc/skel -cf - . | as_user tar -C "$draft" --no-overwrite-dir -xf -; fi
as_user chmod 00700 "$draft"
# Another node may have been faster.
in_homes mv -T -- "$draft" "$home" || is_own_home
