#!/bin/bash
# Builds stand-ins for three families of published images in the tests' cache. Needs root and umoci.
# test/runner/preparations.ts calls this file. Each stand-in has an OCI layout in NAME/layout, and its files in NAME/root.
#   rocker    R whose Renviron.site sets R_LIBS, and a virtual environment without ipykernel
#   stacks    Jupyter's docker-stacks: conda with JupyterLab and three kernels, its own user, and an entrypoint with hooks
#   pytorch   an externally managed Python without ipykernel, and no R
#   packages  what users install: wheels, and a repository for R
# Each has six 1.16.0, and with R the package greeting 1.0. The Python is 3.13, so that Jupyter's build lends it no kernel.
set -euo pipefail
umask 022
here=$(realpath "$(dirname "$0")")
fixtures=$here/../../fixtures
cache=$(sh "$fixtures/cache.sh")
families=$cache/image-families-$(cat "$0" "$here"/stacks/* | grep -v '^ *#' | sha256sum | cut -c 1-12)
SYSTEM_PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# The separate mount namespace removes the mounts, also after a failure.
if [ -z "${LOCKED_FAMILIES-}" ]; then
  exec env LOCKED_FAMILIES=1 unshare --mount flock "$cache/image-families.lock" bash "$0"
fi

# Fills $1/root with Debian 13 and the packages $2.
copy_debian() {
  local layers
  layers=$(sh "$fixtures/hosts/debian-root.sh" "$cache" "$2" '' trixie)
  mkdir -p "$1/root" "work/$1"
  mount -t overlay -o "lowerdir=$layers" overlay "work/$1"
  tar -C "work/$1" -c --exclude=./usr/share/{doc,man,locale} --exclude=./var/{lib/apt/lists,cache/apt} . | tar -C "$1/root" -x
  umount "work/$1"
  cp -r work/old "$1/root/tmp/old"
}

# Makes $1/layout from $1/root. The other arguments are options of `umoci config`.
pack() {
  rm -r "$1/root/tmp/old"
  umoci init --layout "$1/layout"
  umoci new --image "$1/layout:1"
  tar -C "$1/root" -cf work/layer.tar .
  umoci raw add-layer --image "$1/layout:1" work/layer.tar
  umoci config --image "$1/layout:1" "${@:2}"
}

# Writes the version $3 of an empty R package $2 into the folder $1.
write_r_package() {
  mkdir -p "$1" "work/$2"
  printf 'Package: %s\nVersion: %s\n' "$2" "$3" | tee "work/$2/DESCRIPTION" >>"$1/PACKAGES"
  echo >>"$1/PACKAGES"
  printf 'Title: Test\nDescription: Test.\nLicense: MIT\nAuthor: Test\nMaintainer: Test <test@example.org>\n' >>"work/$2/DESCRIPTION"
  : >"work/$2/NAMESPACE"
  tar -C work -czf "$1/$2_$3.tar.gz" "$2"
}

download_packages() {
  local download=(python3 -m pip download --quiet --only-binary=:all: --python-version 3.13 --dest)
  "${download[@]}" work/old six==1.16.0
  "${download[@]}" packages/wheels six==1.17.0 iniconfig ipykernel
  write_r_package work/old greeting 1.0
  write_r_package packages/cran/src/contrib greeting 2.0
  write_r_package packages/cran/src/contrib newcomer 1.0
}

make_rocker() {
  copy_debian rocker 'python3-venv r-base-core'
  cat >>rocker/root/etc/R/Renviron.site <<'END'
R_LIBS=${R_LIBS-'/usr/local/lib/R/site-library:/usr/lib/R/library'}
END
  chroot rocker/root sh -ec '
    R CMD INSTALL /tmp/old/greeting_1.0.tar.gz
    python3 -m venv /opt/venv
    /opt/venv/bin/pip install --quiet --no-index --no-cache-dir /tmp/old/six-*.whl'
  pack rocker --config.cmd R --config.env "PATH=/opt/venv/bin:$SYSTEM_PATH" --config.env VIRTUAL_ENV=/opt/venv \
    --config.env R_HOME=/usr/lib/R --config.env TZ=Etc/UTC --config.env LANG=C.UTF-8
}

make_stacks() {
  local root=$PWD/stacks/root
  copy_debian stacks tini
  # conda writes its prefix into files, so it installs at the image's path. The overlay keeps this machine's /opt as it is.
  mkdir work/{upper,overlay}
  mount -t overlay -o "lowerdir=/opt,upperdir=$PWD/work/upper,workdir=$PWD/work/overlay" overlay /opt
  bash "$fixtures/conda.sh" /opt/conda python=3.13 conda pip jupyterlab r-base r-irkernel bash_kernel
  umount /opt
  mv work/upper/conda "$root/opt/"
  # The compilers are half of the size.
  rm -rf "$root"/opt/conda/{include,libexec/gcc,lib/gcc,share/doc,share/locale,*-conda-linux-gnu/sysroot}
  mkdir -p "$root"/usr/local/{bin/{start,before}-notebook.d,spark/python/pyspark}
  install "$here/stacks/start.sh" "$root/usr/local/bin/"
  install -m 644 "$here"/stacks/10-conda.sh "$root/usr/local/bin/before-notebook.d/"
  install -m 644 "$here"/stacks/spark-config.sh "$root/usr/local/spark/"
  ln -s /usr/local/spark/spark-config.sh "$root/usr/local/bin/before-notebook.d/"
  # Only its place is like that of Spark's module.
  : >"$root/usr/local/spark/python/pyspark/__init__.py"
  # conda's programs find their libraries through /proc/self/exe.
  mount -t proc proc "$root/proc"
  chroot "$root" env "PATH=/opt/conda/bin:$SYSTEM_PATH" sh -ec '
    useradd --create-home --uid 1000 --gid 100 jovyan
    R CMD INSTALL /tmp/old/greeting_1.0.tar.gz
    pip install --quiet --no-index --no-cache-dir --root-user-action ignore /tmp/old/six-*.whl
    chown -R jovyan /opt/conda'
  umount "$root/proc"
  pack stacks --config.user 1000 --config.entrypoint tini --config.entrypoint -g --config.entrypoint -- --config.entrypoint start.sh \
    --config.env "PATH=/opt/conda/bin:$SYSTEM_PATH" --config.env HOME=/home/jovyan --config.env XDG_CACHE_HOME=/home/jovyan/.cache/ \
    --config.env CONDA_DIR=/opt/conda --config.env SPARK_HOME=/usr/local/spark --config.env LANG=C.UTF-8 --config.env LC_ALL=C.UTF-8
}

make_pytorch() {
  copy_debian pytorch python3-pip
  chroot pytorch/root sh -ec '
    /usr/bin/pip install --quiet --no-index --no-cache-dir --root-user-action ignore --break-system-packages /tmp/old/six-*.whl
    # Like the programs that pip installs there, it must hide the one in /usr/bin.
    ln -s /usr/bin/true /usr/local/bin/tac'
  pack pytorch --config.env "PATH=/usr/local/nvidia/bin:/usr/local/cuda/bin:$SYSTEM_PATH" \
    --config.env LD_LIBRARY_PATH=/usr/local/nvidia/lib:/usr/local/nvidia/lib64 --config.env PYTORCH_VERSION=stand-in
}

if [ ! -e "$families" ]; then
  rm -rf "$families.new"
  mkdir -p "$families.new/work"
  cd "$families.new"
  download_packages
  make_rocker
  make_stacks
  make_pytorch
  rm -rf work
  mv "$families.new" "$families"
fi
ln -sfn "$families" "$cache/image-families"
