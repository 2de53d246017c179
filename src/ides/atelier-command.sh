# shellcheck shell=sh
# The command `atelier` in sessions and jobs, and in the jobs that sbatch submits there. $1 is Node and $2 Atelier's program.
if [ ! -x "$1" ] || [ ! -r "$2" ]; then
  echo "atelier: Your account cannot run this program. An administrator must give all accounts read access to $2 and execute access to $1." >&2
  exit 1
fi
# On another host, any account could listen at the session's loopback address and get its token.
if [ -n "${ATELIER_DIRECTORY:-}" ] && [ ! -O "$ATELIER_DIRECTORY" ]; then
  case "${ATELIER_ADDRESS:-}" in
    *://127.* | *://localhost:* | *'://[::1]'*)
      ATELIER_ADDRESS=${ATELIER_PUBLIC_URL:-}
      [ -n "$ATELIER_ADDRESS" ] || unset ATELIER_ADDRESS ATELIER_OTHER_ADDRESSES ATELIER_TOKEN
      ;;
  esac
fi
# The user's options for Node are not for this program: VS Code sets them to debug programs in its terminals.
unset NODE_OPTIONS
export ATELIER_COMMAND=atelier
exec "$@"
