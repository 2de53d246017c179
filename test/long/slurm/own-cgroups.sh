#!/bin/sh
# Runs a command in new cgroups of version 1 with the name $1, below the current ones. The command sees them as the root, so
# Slurm creates its own cgroups inside them.
set -eu
controllers='freezer cpuacct memory cpuset devices'
if [ "$1" != --inside ]; then
  for controller in $controllers; do
    parent=/sys/fs/cgroup/$controller$(sed -n "s/^[0-9]*:$controller://p" /proc/self/cgroup)
    mkdir -p "$parent/$1"
    [ "$controller" != cpuset ] || cp "$parent/cpuset.cpus" "$parent/cpuset.mems" "$parent/$1"
    echo 0 >"$parent/$1/cgroup.procs"
  done
  shift
  exec unshare --cgroup --mount --propagation=slave sh "$0" --inside "$@"
fi
shift
for controller in $controllers; do
  umount "/sys/fs/cgroup/$controller"
  mount -t cgroup -o "$controller" cgroup "/sys/fs/cgroup/$controller"
done
exec "$@"
