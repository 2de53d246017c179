# shellcheck shell=sh
# The rule of trust.sh for the servers of the IDEs. `list` prints the folders about which pages must ask. `add` trusts one of
# them. `check` fails if the code of a folder must not run.
. "$ATELIER_RUNTIME/environments/trust.sh"
home=$HOME
case "$1" in
  check) may_run "$2" ;;
  list) sort -u "$ATELIER_DIRECTORY/untrusted" 2>/dev/null | while IFS= read -r real; do is_trusted || printf '%s\n' "$real"; done ;;
  add)
    real=$2
    find_trust_mark
    grep -qxF -e "$2" "$ATELIER_DIRECTORY/untrusted" && mkdir -p -- "$home/${trusted_folders%/*}" &&
      printf '\n%s\n' "$2$trust_mark" >>"$home/$trusted_folders"
    ;;
esac
