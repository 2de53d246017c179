#!/bin/bash
# Unpacks Debian's Postfix. Installing the package would start a mail server on this machine, and replace its sendmail.
set -euo pipefail
TEST_CACHE=$(sh "$(dirname "$0")/../../fixtures/cache.sh")
[ ! -d "$TEST_CACHE/postfix" ] || exit 0
mkdir -p "$TEST_CACHE"
work=$(mktemp -d "$TEST_CACHE/postfix.XXXXXX")
trap 'rm -rf "$work"' EXIT
chmod 777 "$work"
cd "$work"
# The libraries that a small system may lack. The name of ICU's package contains its version.
mapfile -t libraries < <(apt-cache depends postfix | grep -oE 'Depends: lib(db|icu|nsl|sasl|tlsrpt)\S*' | cut -d' ' -f2)
apt-get download -qq postfix "${libraries[@]}"
for package in ./*.deb; do dpkg -x "$package" files; done
mv files "$TEST_CACHE/postfix"
