#!/bin/bash
# Installs shellcheck and ruff from conda-forge into the cache folder of the tests, unless they are there. Needs no root.
linters=$(sh "$(dirname "${BASH_SOURCE[0]}")/../test/fixtures/cache.sh")/linters
if ! bash "$(dirname "${BASH_SOURCE[0]}")/../test/fixtures/conda.sh" "$linters" shellcheck=0.11.0 ruff=0.16.9; then
  echo "shellcheck and ruff are missing in $linters, and installing them failed. Fix the problem above, and run: bash lint/install-linters.sh" >&2
  exit 1
fi
