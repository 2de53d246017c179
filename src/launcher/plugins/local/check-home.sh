# shellcheck shell=sh
# Checks the home directory $2, and the marker of mounted home directories $1 unless it is empty. Prints the problem
# and fails if there is one.
say() { echo "$1" >&3 2>/dev/null; echo "$1" >&2; exit 1; }
ask="Please tell an administrator."
[ -z "$1" ] || [ -e "$1" ] || say "The home directories are not mounted on this server: $1 is missing. $ask"
[ -e "$2" ] || say "Your home directory $2 does not exist on this server. $ask"
[ -d "$2" ] || say "Your home directory $2 is not a directory on this server. $ask"
[ -O "$2" ] || say "Your home directory $2 belongs to another account on this server. $ask"
[ -x "$2" ] || say "You have no access to your home directory $2. To fix this, change its mode (chmod u+rwx)."
