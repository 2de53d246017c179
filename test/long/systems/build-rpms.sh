#!/bin/bash
# Builds .tap/rpm/current.rpm, and older.rpm from the same files with a lower version, one more file and another configuration.
# test/runner/preparations.ts calls this file.
set -euo pipefail
cd "$(dirname "$0")/../../.."
folder=$PWD/.tap/rpm
rm -rf "$folder"
mkdir -p "$folder/work/root"
trap 'rm -rf "$folder/work"' EXIT
mv "$(npm run --silent rpm -- "$folder")" "$folder/current.rpm"

rpm2archive --nocompression - <"$folder/current.rpm" | tar -xC "$folder/work/root"
echo 0.0.1 >"$folder/work/root/usr/lib/atelier/dist/src/version.txt"
touch "$folder/work/root/usr/lib/atelier/obsolete"
echo '# older' >>"$folder/work/root/etc/atelier/atelier.toml"
rpmbuild --quiet -bb --buildroot "$folder/work/root" --define 'given_version 0.0.1' --define "_topdir $folder/work" \
  --define "_dbpath $folder/work/database" packaging/rpm/atelier.spec
mv "$folder"/work/RPMS/*/*.rpm "$folder/older.rpm"
