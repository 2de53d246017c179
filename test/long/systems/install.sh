#!/bin/bash
# Installs parts of other systems into the tests' cache. test/runner/preparations.ts calls this file.
#   python-3.9/   the Python of Red Hat 9, from conda-forge
#   python-3.13/  the Python of Debian 13, from conda-forge
#   wheels/       Jupyter's tested versions for both
#   red-hat-9/    the glibc of Red Hat 9, and the libstdc++ of its GCC 11
#   bullseye/     nginx 1.18 of Debian 11 with its libraries, which is older than the 1.20 of Red Hat 9
#   trixie/       nginx 1.26 of Debian 13 with its libraries
set -euo pipefail
umask 022
fixtures=$(dirname "$0")/../../fixtures
systems=$(sh "$fixtures/cache.sh")/systems
lock=$fixtures/../../src/ides/jupyter/tested-versions.txt
mkdir -p "$systems"
exec 8>"$systems.lock"
flock 8

# Unpacks the package $2 of the Debian release $1 and its libraries, without installing anything.
unpack_debian() {
  local root=$systems/$1 file
  [ -e "$root" ] && return
  rm -rf "$root.new"
  debootstrap --download-only --variant=minbase --include="$2" "$1" "$root.new" >/dev/null
  for file in "$root.new"/var/cache/apt/archives/{lib,zlib,nginx}*.deb; do dpkg-deb --extract "$file" "$root.new"; done
  rm -rf "${root:?}.new/var"
  mv "$root.new" "$root"
}

bash "$fixtures/conda.sh" "$systems/python-3.9" python=3.9 pip
bash "$fixtures/conda.sh" "$systems/python-3.13" python=3.13 pip
if ! cmp -s "$lock" "$systems/wheels/lock"; then
  for python in "$systems"/python-3.{9,13}/bin/python3; do
    "$python" -m pip download --quiet --no-deps --dest "$systems/wheels" --requirement "$lock"
  done
  cp "$lock" "$systems/wheels/lock"
fi
bash "$fixtures/conda.sh" "$systems/red-hat-9" sysroot_linux-64=2.34 libstdcxx-ng=11.2 libgcc-ng=11.2
unpack_debian bullseye nginx-light
unpack_debian trixie nginx
