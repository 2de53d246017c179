#!/bin/bash
# Downloads the tools of project-tools.test.ts, which has no network. test/runner/preparations.ts calls this file.
set -euo pipefail
cache=$(sh "$(dirname "$0")/../../fixtures/cache.sh")
tools=(poetry==2.5.3 pipenv==2026.14.2 pdm==2.29.4 hatch==1.18.2)
complete=$cache/project-tools/complete-$(echo "${tools[@]}" | cksum | cut -d ' ' -f 1)
if [ ! -e "$complete" ]; then
  # Personal environments have the Python of Jupyter.
  "$cache/ides/jupyter/venv/bin/python" -m pip download --quiet --only-binary=:all: --dest "$cache/project-tools" "${tools[@]}"
  touch "$complete"
fi
