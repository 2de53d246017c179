#!/bin/sh
# Prints the version of these sources, such as 0.1.1-20261226184100.g17db7533: the version after the one in package.json, then the
# time (UTC) and the id of the commit. SemVer sorts it after that release and after earlier commits, and before the next release.
# Unlike a count of commits, the time is also right in a shallow clone. BUILD_VERSION replaces the result.
set -eu
cd "$(dirname "$0")/.."

if [ -n "${BUILD_VERSION-}" ]; then
  if ! echo "$BUILD_VERSION" | grep -Ex '[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?'; then
    echo "BUILD_VERSION is \"$BUILD_VERSION\", but must be a version such as 1.2.3 or 1.2.3-site.1." >&2
    exit 1
  fi
  exit
fi

# Root may build in the clone of another user.
own_git() { git -c "safe.directory=$(pwd -P)" -c core.quotePath=false --no-optional-locks "$@"; }

# Prints the latest of the time $1 and the times of the files that standard input names, in seconds.
latest() {
  { echo "$1" && while IFS= read -r file; do [ ! -e "$file" ] || date -r "$file" +%s; done; } | sort -n | tail -n 1
}

# git archive fills in the time and the id of its commit.
# shellcheck disable=SC2016
archived='$Format:%ct %H$'
changed=
if [ -e .git ] && commit=$(own_git log -1 --no-show-signature --format='%ct %H' 2>/dev/null); then
  changed=$(own_git diff --name-only HEAD)
elif [ "${archived#\$}" = "$archived" ]; then
  commit=$archived
fi

if [ -n "${commit-}" ]; then
  time=$(echo "$changed" | latest "${commit% *}")
  name=g$(echo "${commit#* }" | cut -c 1-8)${changed:+.dirty}
else
  time=$(find package.json package-lock.json src cluster -type f | latest 0)
  name=unknown
fi

release=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' package.json)
# The second form is for macOS.
stamp=$(date -u -d "@$time" +%Y%m%d%H%M%S 2>/dev/null || date -u -r "$time" +%Y%m%d%H%M%S)
echo "${release%.*}.$((${release##*.} + 1))-$stamp.$name"
