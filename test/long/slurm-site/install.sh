#!/bin/bash
# Installs what a site has beside Debian 12's Slurm, into the tests' cache. Needs root. test/runner/preparations.ts calls this file.
#   tools/      Apptainer and Lmod from conda-forge. Debian's Lmod would change every login shell of this machine.
#   debian-13/  Debian 13 with Slurm 24.11 and the libatomic that Node needs, but without Python
#   bin/        the programs of that Slurm, changed to use the libraries of that Debian
#   python/     another Python than Jupyter's, for a module and an image
#   images/     that Debian as a SIF file and as a directory, and with that Python in /usr/local
set -euo pipefail
umask 022
fixtures=$(dirname "$0")/../../fixtures
site=$(sh "$fixtures/cache.sh")/slurm-site
root=$site/debian-13
mkdir -p "$site"
exec 8>"$site.lock"
flock 8

# Makes a folder with a function, unless the folder exists. An interrupted attempt leaves no such folder.
once() {
  [ -e "$1" ] && return
  rm -rf "$1.new"
  mkdir "$1.new"
  "$2" "$1.new"
  mv "$1.new" "$1"
}

make_debian() {
  # The separate mount namespace removes the mounts of debootstrap, also if it fails.
  unshare --mount debootstrap --variant=minbase --include=slurmctld,slurmd,slurm-client,libatomic1 trixie "$1" >/dev/null
  rm -f "$1"/var/cache/apt/archives/*.deb
}

make_programs() {
  local libraries name
  libraries=$root/usr/lib/$(uname -m)-linux-gnu
  ln -s "$libraries/slurm-wlm" "$1/plugins"
  for name in sacct sacctmgr sbatch scancel scontrol sdiag sinfo squeue srun sstat slurmctld slurmd slurmstepd; do
    cp "$root$(chroot "$root" sh -c "readlink -f \"\$(command -v $name)\"")" "$1/$name"
    "$site/tools/bin/patchelf" --set-interpreter "$libraries"/ld-linux-*.so.? "$1/$name"
    "$site/tools/bin/patchelf" --force-rpath --set-rpath "$libraries/slurm-wlm:$libraries" "$1/$name"
  done
}

make_images() {
  PATH=$site/tools/bin:$PATH apptainer --silent build --mksquashfs-args '-comp lz4' "$1/debian-13.sif" "$root"
  cp -al "$root" "$1/no-python"
  cp -al "$root" "$1/own-python"
  cp -al "$site/python/bin" "$site/python/lib" "$1/own-python/usr/local/"
  echo 'Ask the help desk for more images.' >"$1/README.txt"
}

bash "$fixtures/conda.sh" "$site/python" python=3.13 ipykernel
bash "$fixtures/conda.sh" "$site/tools" apptainer=1.4 lmod patchelf
once "$root" make_debian
once "$site/bin" make_programs
once "$site/images" make_images
# Like the images of the Rocker Project, this one sets a time zone.
mkdir -p "$site/images/own-python/.singularity.d/env"
echo 'export TZ=Etc/UTC' >"$site/images/own-python/.singularity.d/env/90-environment.sh"
