#!/bin/bash
# Runs a command with the coreutils of Ubuntu 26.04 in /usr/bin, which no other process sees. Needs root and install.sh.
set -euo pipefail
if [ "$1" != --inside ]; then exec unshare --mount bash "$0" --inside "$@"; fi
shift
uutils=$(sh "$(dirname "$0")/../../fixtures/cache.sh")/uutils-0.8.0
layer=$uutils/layer
mkdir -p "$layer"
mount -t tmpfs -o mode=755 tmpfs "$layer"
for tool in $("$uutils/bin/coreutils" --list); do
  case $tool in
    # Ubuntu keeps these of GNU.
    cp | df | mv | rm | true) ;;
    # Other packages have these.
    hostname | kill | more | uptime) ;;
    *) if [ -e "/usr/bin/$tool" ]; then ln -s "$uutils/bin/coreutils" "$layer/$tool"; fi ;;
  esac
done
mount -t overlay -o "lowerdir=$layer:/usr/bin" overlay /usr/bin
exec "$@"
