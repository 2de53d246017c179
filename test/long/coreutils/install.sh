#!/bin/bash
# Builds uutils 0.8.0, the coreutils of Ubuntu 26.04, into the tests' cache. Later versions lack faults that Ubuntu has.
set -euo pipefail
umask 022
fixtures=$(dirname "$0")/../../fixtures
target=$(sh "$fixtures/cache.sh")/uutils-0.8.0
mkdir -p "$target"
exec 8>"$target.lock"
flock 8
[ ! -x "$target/bin/coreutils" ] || exit 0

bash "$fixtures/conda.sh" "$target/rust" 'rust>=1.88'
# Optimisation would take most of the time. A debug build would also stop at overflows, which Ubuntu's build does not.
export CARGO_PROFILE_RELEASE_OPT_LEVEL=0 CARGO_PROFILE_RELEASE_LTO=off CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16
PATH=$target/rust/bin:$PATH cargo install --quiet coreutils@0.8.0 --locked --features unix --root "$target"
rm -rf "$target/rust"
