#!/bin/bash
# Stands in for the entrypoint of Jupyter's docker-stacks: it needs its own account, runs the hooks, and becomes its arguments.
set -e
id -u jovyan >/dev/null
for hook in /usr/local/bin/{start,before}-notebook.d/*; do
  # shellcheck source=/dev/null
  if [[ $hook = *.sh ]]; then source "$hook"; elif [ -x "$hook" ]; then "$hook"; fi
done
exec "$@"
