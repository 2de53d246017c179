# shellcheck shell=sh
# The caller includes module-lines.sh.

# Makes `atelier` a command in a session or job.
add_atelier_command() {
  if [ -z "$GIVEN_MAIN" ] || [ -z "${ATELIER_DIRECTORY:-}" ]; then return 0; fi
  if [ ! -d "$ATELIER_DIRECTORY/bin" ]; then mkdir -p -- "$ATELIER_DIRECTORY/bin"; fi
  {
    printf '#!/bin/sh\nset -- %s %s "$@"\n' "$(quoted "$GIVEN_NODE")" "$(quoted "$GIVEN_MAIN")"
    cat "$ATELIER_RUNTIME/ides/atelier-command.sh"
  } >"$ATELIER_DIRECTORY/bin/atelier"
  chmod 700 "$ATELIER_DIRECTORY/bin/atelier"
  case ":${PATH:-}:" in
    *":$ATELIER_DIRECTORY/bin:"*) ;;
    *) PATH="$ATELIER_DIRECTORY/bin:${PATH:-/usr/local/bin:/usr/bin:/bin}" ;;
  esac
  export PATH
}
