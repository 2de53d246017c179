#!/bin/bash
# Installs the oldest Python that the installer accepts and the newest one, each with its tested Jupyter Server.
# test/runner/preparations.ts calls this file.
set -euo pipefail
fixtures=$(dirname "$0")/../../fixtures
lock=$fixtures/../../src/ides/jupyter/tested-versions.txt
for version in 3.9 3.15; do
  prefix=$(sh "$fixtures/cache.sh")/python-$version
  bash "$fixtures/conda.sh" "$prefix" "python=$version" pip
  PIP_ROOT_USER_ACTION=ignore "$prefix/bin/python3" -m pip install --quiet --no-warn-script-location --constraint "$lock" jupyter-server
done
