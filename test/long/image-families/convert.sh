#!/bin/bash
# Converts the stand-ins of install.sh for Apptainer, as a site does. It needs the Apptainer of ../slurm-site/install.sh.
set -euo pipefail
umask 022
cache=$(sh "$(dirname "$0")/../../fixtures/cache.sh")
exec 8>"$cache/image-families.lock"
flock 8
cd -P "$cache/image-families"
[ ! -e apptainer ] || exit 0
rm -rf apptainer.new
mkdir -p apptainer.new/.temporary
for name in rocker stacks pytorch; do
  PATH=$cache/slurm-site/tools/bin:$PATH APPTAINER_TMPDIR=$PWD/apptainer.new/.temporary \
    apptainer --silent build --disable-cache --sandbox "apptainer.new/$name" "oci:$name/layout"
done
mv apptainer.new apptainer
