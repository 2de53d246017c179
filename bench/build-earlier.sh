#!/bin/bash
# Builds the last release with its benchmarks in the cache of the tests, unless it is there. Prints its folder.
set -euo pipefail
cd "$(dirname "$0")/.."
commit=$(grep -oE '^[0-9a-f]+' test/fixtures/releases/commits.txt | tail -n 1)
folder=$(test/fixtures/cache.sh)/bench-release-$commit
if [ ! -e "$folder/built" ]; then
  echo "Building the release $commit, with which the benchmarks compare" >&2
  rm -rf "$folder"
  mkdir -p "$folder"
  git archive "$commit" | tar -xC "$folder"
  (cd "$folder" && npm ci --no-audit --no-fund && node build.js && npx tsc -p bench/tsconfig.json && touch built) >&2
fi
echo "$folder"
