#!/bin/bash
# Installs a conda environment with another Python than Jupyter's, and downloads ipykernel for that Python. PROJ has a
# script in activate.d. test/runner/preparations.ts calls this file.
set -euo pipefail
fixtures=$(dirname "$0")/../../fixtures
cache=$(sh "$fixtures/cache.sh")
bash "$fixtures/conda.sh" "$cache/geo" python=3.13 ipykernel pip proj
if [ ! -e "$cache/wheels-3.13/complete" ]; then
  "$cache/geo/bin/python" -m pip download --quiet --only-binary=:all: --dest "$cache/wheels-3.13" ipykernel
  touch "$cache/wheels-3.13/complete"
fi
