#!/bin/bash
# Installs shellcheck, ruff and ty from conda-forge into the cache folder of the tests, unless they are there. Needs no root.
fixtures=$(dirname "${BASH_SOURCE[0]}")/../test/fixtures
cache=$(sh "$fixtures/cache.sh")
linters=$cache/linters
# ty brings a Python. All checkouts share the cache, and conda.sh replaces a folder that has other packages.
type_checker=$cache/type-checker
if ! bash "$fixtures/conda.sh" "$linters" shellcheck=0.11.0 ruff=0.16.9 ||
  ! bash "$fixtures/conda.sh" "$type_checker" ty=0.0.28; then
  echo "shellcheck, ruff or ty is missing in $cache, and installing it failed. Fix the problem above, and run: bash lint/install-linters.sh" >&2
  exit 1
fi
