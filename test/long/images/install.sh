#!/bin/bash
# Builds the images of these tests in the tests' cache. Needs root and umoci. test/runner/preparations.ts calls this file.
#   science/  an OCI layout with Debian 13, R and Python, and the habits of Jupyter's docker-stacks: its own user, HOME, PATH and entrypoint
#   small/    an OCI layout with only BusyBox
set -euo pipefail
umask 022
fixtures=$(dirname "$0")/../../fixtures
cache=$(sh "$fixtures/cache.sh")
images=$cache/images-$(grep -v '^ *#' "$0" | sha256sum | cut -c 1-12)

# The separate mount namespace removes the mounts, also after a failure.
if [ -z "${LAYERS-}" ]; then
  LAYERS=$(sh "$fixtures/hosts/debian-root.sh" "$cache" 'acl openssh-server python3-ipykernel python3-venv r-base-core' '' trixie)
  exec env LAYERS="$LAYERS" unshare --mount flock "$cache/images.lock" bash "$0"
fi

# Makes the layout $1 from the folder $2.
pack() {
  umoci init --layout "$1"
  umoci new --image "$1:1"
  tar -C "$2" -cf layer.tar --exclude './usr/share/doc' --exclude './var/lib/apt/lists' --exclude './var/cache/apt' .
  umoci raw add-layer --image "$1:1" layer.tar
  rm layer.tar
}

if [ ! -e "$images" ]; then
  rm -rf "$images.new"
  mkdir -p "$images.new"/work/{upper,work,science,small/bin}
  cd "$images.new"
  mount -t overlay -o "lowerdir=$LAYERS,upperdir=work/upper,workdir=work/work" overlay work/science
  chroot work/science sh -ec '
    useradd -m -u 1000 jovyan
    python3 -m venv --system-site-packages /opt/conda
    chown -R jovyan /opt/conda
    install -m 4755 /usr/bin/id /usr/local/bin/setuid-id
    mknod -m 666 /opt/zero c 1 5
    printf "#!/bin/sh\nexit 9\n" >/start.sh
    chmod +x /start.sh'
  pack science work/science
  umoci config --image science:1 --config.user 1000 --config.entrypoint /start.sh --config.env HOME=/home/jovyan \
    --config.env XDG_CACHE_HOME=/home/jovyan/.cache --config.env TZ=Etc/UTC \
    --config.env PATH=/opt/conda/bin:/usr/local/bin:/usr/bin:/bin
  umount work/science

  (cd work && apt-get download -qq busybox-static && dpkg -x busybox-static_*.deb busybox)
  find work/busybox -type f -name busybox -perm -100 -exec cp {} work/small/bin/ \;
  chroot work/small /bin/busybox --install -s /bin
  pack small work/small
  rm -rf work
  mv "$images.new" "$images"
fi
ln -sfn "$images" "$cache/images"
