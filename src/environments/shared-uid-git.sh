# shellcheck shell=sh
# The command `git` where all users have one user id. $1 is the real Git, which refuses the repositories of other accounts,
# because their settings run programs. It cannot recognize a colleague's here, so it learns that from the rule of trust.sh.

# A program may call Git with few variables.
[ -n "${ATELIER_RUNTIME:-}" ] || exec "$@"

# Returns whether Git with these arguments works in a folder that the user does not trust.
is_untrusted() (
  . "$ATELIER_RUNTIME/environments/trust.sh"
  home=$HOME
  while shift; do
    case "${1:-}" in
      -C) shift && cd -- "$1" 2>/dev/null || exit ;;
      -c) shift ;;
      -*) ;;
      *) break ;;
    esac
  done
  ! may_run .
)

if is_untrusted "$@"; then export GIT_TEST_ASSUME_DIFFERENT_OWNER=1; fi
exec "$@"
