#!/bin/bash
# Installs the services and clients of these tests from conda-forge, and unpacks Debian's PAM module for Kerberos. Installing
# that package would change how this machine checks passwords.
set -euo pipefail
here=$(dirname "$0")
TEST_CACHE=$(sh "$here/../../fixtures/cache.sh")
bash "$here/../../fixtures/conda.sh" "$TEST_CACHE/credentials" gitea=1.25 postgresql=17 \
  python=3.12 awscli=1 boto3
bash "$here/../../fixtures/conda.sh" "$TEST_CACHE/seaweedfs" seaweedfs=4.18

module=$TEST_CACHE/pam-krb5
[ ! -d "$module" ] || exit 0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 777 "$work"
(cd "$work" && apt-get download -qq libpam-krb5)
dpkg -x "$work"/*.deb "$work/files"
mkdir "$module"
cp "$work"/files/lib/*/security/pam_krb5.so "$module/" 2>/dev/null || cp "$work"/files/usr/lib/*/security/pam_krb5.so "$module/"
