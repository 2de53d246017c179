#!/bin/sh
# The first process in the new namespaces of a run. It gives the run its own accounts and folders, and runs the command in its
# arguments. When it exits, the kernel ends all other processes, and with them the networks and mounts.
set -eu
[ "$$" = 1 ] || { echo "This script must be the first process of new namespaces." >&2; exit 1; }
ip link set lo up
# The fixtures create their folders here.
own=/tmp/atelier-test-0
mkdir -p "$own" /run/netns
for folder in "$own" /run/netns; do mount -t tmpfs -o mode=755,size=4g chaos "$folder"; done
# libfaketime leaves files there.
mount -t tmpfs chaos /dev/shm
cp -a /etc "$own/etc"
mount --bind "$own/etc" /etc
umask 022
# No teardown removes the temporary files of the fixtures.
export TMPDIR="$own"
# With cgroup v1, a plugin freezes a job while it kills it. If the run ends just then, the job could never die.
# shellcheck disable=SC2329 # For the trap.
end_processes() {
  kill -KILL -1 2>/dev/null || :
  sed -n 's/^[0-9]*:freezer:\(.*atelier-jobs-.*\)/\1/p' /proc/[0-9]*/cgroup 2>/dev/null | while read -r cgroup; do
    { echo THAWED >"/sys/fs/cgroup/freezer$cgroup/freezer.state"; } 2>/dev/null || :
  done
}
trap end_processes EXIT
# Not with exec, because this shell collects the processes whose parents were killed.
"$@"
exit
