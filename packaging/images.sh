#!/bin/sh
# Builds the two images of Atelier, pushes them to a registry, and prints the values for the Helm chart:
#   packaging/images.sh REGISTRY [OPTION...] > images.yaml
# The options go to both builds. CONTAINER_TOOL names the tool; the default is docker, podman or buildah.
set -eu
cd "$(dirname "$0")/.."

fail() {
  echo "$2" >&2
  exit "$1"
}

registry=${1-}
registry=${registry%/}
printf %s "$registry" | grep -Eqx '[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]+)?(/[a-z0-9._-]+)*' ||
  fail 2 'Name your registry, without https://, as in: packaging/images.sh registry.example.com/team > images.yaml'
shift
tool=${CONTAINER_TOOL:-$(command -v docker || command -v podman || command -v buildah)} ||
  fail 1 'Install Docker, Podman or buildah, or name another tool with their commands in CONTAINER_TOOL.'

version=$(packaging/version.sh)
nodes=$registry/atelier:$version
sessions=$registry/atelier-sessions:$version
# Docker before version 23 builds without BuildKit. Without layers, buildah would build the program twice.
export DOCKER_BUILDKIT=1 BUILDAH_LAYERS=true

# Both images are built before the first push, so that a failed build leaves nothing in the registry.
"$tool" build --build-arg "BUILD_VERSION=$version" --target atelier --tag "$nodes" "$@" . >&2
"$tool" build --build-arg "BUILD_VERSION=$version" --target sessions --tag "$sessions" "$@" . >&2
for image in "$sessions" "$nodes"; do
  "$tool" push "$image" >&2 || fail 1 "Cannot push $image. If the registry needs a sign-in, run: ${tool##*/} login ${registry%%/*}"
done

printf 'image:\n  repository: %s\n  tag: "%s"\n' "$registry/atelier" "$version"
