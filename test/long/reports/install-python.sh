#!/bin/bash
# Installs a Python with the packages of these tests, which have no network. test/runner/preparations.ts calls this file.
set -euo pipefail
cache=$(sh "$(dirname "$0")/../../fixtures/cache.sh")
environment=$cache/reports-python
if [ ! -e "$environment/wheels/complete" ]; then
  "$cache/ides/jupyter/venv/bin/python" -m venv --clear "$environment"
  "$environment/bin/pip" install --quiet --only-binary=:all: ipykernel joblib numba papermill plotly
  "$environment/bin/pip" download --quiet --only-binary=:all: --dest "$environment/wheels" ipykernel nbclient papermill pyyaml
  touch "$environment/wheels/complete"
fi
