#!/bin/bash
# Installs the oldest Python that the installer accepts, with its tested Jupyter Server. test/runner/preparations.ts calls this file.
set -euo pipefail
fixtures=$(dirname "$0")/../../fixtures
prefix=$(sh "$fixtures/cache.sh")/oldest-python
lock=$fixtures/../../src/ides/jupyter/tested-versions.txt
bash "$fixtures/conda.sh" "$prefix" python=3.9 pip
PIP_ROOT_USER_ACTION=ignore "$prefix/bin/python3" -m pip install --quiet --no-warn-script-location --constraint "$lock" jupyter-server
