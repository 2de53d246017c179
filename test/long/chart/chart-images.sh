#!/bin/bash
# Builds the images for the tests of the Helm chart, and loads them into the Kubernetes for tests. Needs root. The arguments are:
#   atelier, sessions  a target of the Dockerfile, as localhost/atelier-test/TARGET:1. It is built each time, with cached layers.
#                      The image atelier also gets the version of the build as a tag.
#   HOST:PORT          runs packaging/images.sh for this registry without TLS. To save time, its image for sessions lacks the IDEs.
#   a commit           the target atelier of that release, as localhost/atelier-test/atelier:COMMIT. It is built once.
# The script pulls from no image registry. It makes stand-ins for three published images once: Debian, Node and Postgres.
set -euo pipefail
cd "$(dirname "$0")/../../.."
image=$PWD/test/fixtures/kubernetes/image.sh
cache=$(test/fixtures/cache.sh)/kubernetes
debian=docker.io/library/debian:bookworm-slim
node=docker.io/library/node:26-bookworm-slim
postgres=docker.io/library/postgres:17

# A separate mount namespace removes buildah's mounts when this shell ends.
if [ -z "${CHART_IMAGES-}" ]; then
  test/fixtures/kubernetes/up.sh >/dev/null
  exec env CHART_IMAGES=1 unshare --mount bash test/long/chart/chart-images.sh "$@"
fi

own() { buildah --root "$cache/buildah" --runroot "$cache/buildah/run" --storage-driver overlay "$@"; }
have() { own inspect --type image "$1" >/dev/null 2>&1; }
# Removes the archive of an image that only FROM uses, because the cluster does not need it.
only_for_from() { rm "$cache/images/${1//[\/:]/_}.tar"; }

work=$(mktemp -d "$cache/images.XXXX")
trap 'rm -rf "$work"' EXIT

# Lets builds use the machine's settings for package registries, without storing them in an image. The certificates get another
# path, because the images have their own at the usual one.
authorities=/etc/ssl/certs/ca-certificates.crt
registries=(--volume "$authorities:/registries.crt:ro")
# py-rattler has no such setting, and trusts the image's certificates. Debian adds those of this folder to them.
if [ -d /usr/local/share/ca-certificates ]; then registries+=(--volume /usr/local/share/ca-certificates:/usr/local/share/ca-certificates:ro); fi
for place in /etc/npmrc /usr/local/etc/npmrc /root/.npmrc /etc/pip.conf; do
  [ -e "$place" ] || continue
  sed "s#$authorities#/registries.crt#" "$place" >"$work/${place//\//_}"
  registries+=(--volume "$work/${place//\//_}:$place:ro")
done

make_debian() {
  "$image" debian "$debian"
  local container
  container=$(own from --pull-never "$debian")
  cp -a "$(own mount "$container")" "$work/slim"
  own rm "$container" >/dev/null
  # Like the published image, the stand-in lacks these files.
  find "$work/slim/usr/share/doc" -mindepth 2 ! -name copyright -type f -delete
  rm -rf "$work"/slim/usr/share/{man,info,locale,groff,lintian}/*
  rm -rf "$work"/slim/var/{cache/apt,cache/debconf,log}/* "$work"/slim/var/lib/apt/lists/*
  "$image" pack "$debian" "$work/slim" --cmd bash --label atelier-test=slim
  only_for_from "$debian"
}

make_node() {
  mkdir "$work/node"
  cp "$(command -v node)" "$work/node/node"
  cp -r "$(npm root --global)/npm" "$work/node/npm"
  cat >"$work/node/Dockerfile" <<END
FROM $debian
RUN apt-get update && apt-get install --yes libatomic1
COPY node /usr/local/bin/node
COPY npm /usr/local/lib/node_modules/npm
RUN ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm && ln -s ../lib/node_modules/npm/bin/npx-cli.js /usr/local/bin/npx
END
  "$image" build "$node" "$work/node"
  only_for_from "$node"
}

# Makes an image with Debian's Postgres, and the account and variables of the published image.
make_postgres() {
  mkdir "$work/postgres"
  cat >"$work/postgres/entrypoint" <<'END'
#!/bin/sh
set -e
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  mkdir -p "$PGDATA"
  echo "$POSTGRES_PASSWORD" >/tmp/password
  initdb --username="$POSTGRES_USER" --pwfile=/tmp/password --auth-host=scram-sha-256 --encoding=UTF8 --locale=C.UTF-8 --no-sync
  rm /tmp/password
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  printf 'create database "%s";\n' "$POSTGRES_USER" | postgres --single -D "$PGDATA" postgres
fi
exec postgres -c 'listen_addresses=*' -c jit=off
END
  chmod 755 "$work/postgres/entrypoint"
  cat >"$work/postgres/Dockerfile" <<END
FROM $debian
RUN groupadd --gid 999 postgres && useradd --uid 999 --gid 999 --home-dir /var/lib/postgresql postgres
RUN apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends postgresql \\
  && rm -rf /var/lib/apt/lists/* /usr/share/doc /usr/share/man /usr/share/locale /usr/lib/*/libLLVM* /usr/lib/postgresql/15/lib/bitcode /var/lib/postgresql/15
COPY entrypoint /usr/local/bin/entrypoint
ENV PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/bin:/bin
USER 999:999
ENTRYPOINT ["/usr/local/bin/entrypoint"]
END
  "$image" build "$postgres" "$work/postgres"
}

own inspect --type image --format '{{.OCIv1.Config.Labels}}' "$debian" 2>/dev/null | grep -q 'atelier-test:slim' || make_debian
have "$node" || make_node
have "$postgres" || make_postgres

options=(--layers --build-arg 'VSCODE_EXTENSIONS=[]' --build-arg 'JUPYTER_PACKAGES=["jupytext"]' "${registries[@]}")
# The IDEs take minutes, so their image is built again only if its stages or the installers change.
installers=(src/ides/{jupyter/install-jupyter,vscode/install-vscode,rstudio/install-rstudio}.ts src/ides/jupyter/tested-versions.txt)
recipe=$({ sed -n '/ AS base$/,/ AS sessions$/p' Dockerfile | grep -v '^#'; cat "${installers[@]}"; } | sha256sum)
ides=localhost/atelier-test/ides:${recipe:0:12}

build() { own bud --quiet --isolation chroot --pull-never "${options[@]}" --tag "$@" >/dev/null; }

containerd=(ctr --address "$cache/run/containerd.sock" --namespace k8s.io images)

# Loads an image into the cluster, unless it is there. An archive of gigabytes would delay each start of the cluster instead.
load() {
  local id
  id=$(own inspect --type image --format '{{.FromImageID}}' "$1")
  if [ -n "$("${containerd[@]}" list --quiet "name==$1,labels.built==$id")" ]; then return; fi
  own push --quiet "$1" "docker-archive:$work/image.tar:$1"
  "${containerd[@]}" import "$work/image.tar" >/dev/null
  "${containerd[@]}" label "$1" "built=$id" >/dev/null
  rm "$work/image.tar"
}

version=$(cat dist/src/version.txt)
for wanted; do
  name=localhost/atelier-test/$wanted:1
  case $wanted in
    atelier) build "$name" --target atelier --build-arg "BUILD_VERSION=$version" . ;;
    sessions)
      have "$ides" || build "$ides" --target ides .
      build "$name" --target sessions --build-arg "IDES_IMAGE=$ides" --build-arg "BUILD_VERSION=$version" .
      ;;
    *:*)
      printf '[storage]\ndriver = "overlay"\ngraphroot = "%s"\nrunroot = "%s"\n' "$cache/buildah" "$cache/buildah/run" >"$work/storage.conf"
      printf '[[registry]]\nlocation = "%s"\ninsecure = true\n' "$wanted" >"$work/registries.conf"
      CONTAINER_TOOL=buildah CONTAINERS_STORAGE_CONF=$work/storage.conf CONTAINERS_REGISTRIES_CONF=$work/registries.conf \
        packaging/images.sh "$wanted" --isolation chroot --pull-never "${options[@]}" --build-arg "IDES_IMAGE=$debian"
      own rmi "$wanted/atelier:$version" "$wanted/atelier-sessions:$version" >/dev/null
      continue
      ;;
    *)
      name=localhost/atelier-test/atelier:$wanted
      if ! have "$name"; then
        mkdir "$work/$wanted"
        git archive "$wanted" | tar -xC "$work/$wanted"
        build "$name" --target atelier --build-arg "NODE_IMAGE=$node" "$work/$wanted"
      fi
      ;;
  esac
  load "$name"
  [ "$wanted" != atelier ] || "${containerd[@]}" tag --force "$name" "${name%:1}:$version" >/dev/null
done
