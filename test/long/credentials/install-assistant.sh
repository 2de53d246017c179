#!/bin/bash
# Installs a Jupyter with the packages that the manual's page on AI assistants names.
set -euo pipefail
project=$(dirname "$0")/../../..
TEST_CACHE=$(sh "$project/test/fixtures/cache.sh")
packages=$(sed -n '/^jupyter_packages = /,/^]/p' "$project/docs/administrators/ai-assistants.md" | tr -d '\n')
node "$project/dist/src/main.js" ide install --missing jupyterlab --set "ides.directory=\"$TEST_CACHE/ides-with-ai\"" \
  --set "ides.jupyter_packages=${packages#* = }"
