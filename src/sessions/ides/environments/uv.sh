#!/bin/sh
# The command `uv` of sessions and jobs. uv prefers an active environment to that of the folder, and the personal
# environment is always active. Without this, packages for a project would go there.
case "${VIRTUAL_ENV:-}" in
  "$HOME"/.virtualenvs/python3* | "$ATELIER_DIRECTORY"/*)
    at=$PWD
    while [ -n "$at" ]; do
      if [ -d "$at/.venv" ]; then
        unset VIRTUAL_ENV
        break
      fi
      at=${at%/*}
    done
    ;;
esac
exec "$ATELIER_DIRECTORY/uv" "$@"
