# shellcheck shell=sh
# Prepares an image for a job, and becomes the OCI runtime, which enters the image as the job's account. Runs as root in the
# job's directory, in a mount namespace of its own. It runs nothing of the image. The arguments are the folder of the image,
# the runtime, the name of the account, and `keep` if this process has the account's groups. runtime-config.ts has the rest.
set -eu
image=$1 runtime=$2 account=$3 groups=$4
# The job's own shell withdraws this reason.
echo 'The job could not enter its image. Its output says why. Please tell an administrator.' >&3 2>/dev/null || :
trap 'exit 126' EXIT

# The runtime holds this lock until the job ends, so that the Launcher keeps the image.
exec 5<"$image"
flock --shared 5

# The runtime creates mount points in the upper layer, so the image itself never changes.
mkdir -p image
mount -t tmpfs -o mode=700 tmpfs image
(umask 022 && mkdir image/upper image/work image/root)
ln -s "$image/rootfs" image/lower
mount -t overlay -o nosuid,nodev,lowerdir=image/lower,upperdir=image/upper,workdir=image/work overlay image/root

# An image cannot ask the site's name service, so it gets the account and its groups as lines.
if [ "$groups" = keep ]; then ids=$(sed -n 's/^Groups://p' /proc/self/status); else ids=$(id -G -- "$account"); fi
{ cat /etc/passwd; getent passwd -- "$account"; } | awk -F : '!seen[$1]++' >image/passwd
# shellcheck disable=SC2086 # A list of numbers. Some groups have no name.
{ cat /etc/group; getent group $ids || :; } | awk -F : '!seen[$1]++' >image/group
chmod 644 image/passwd image/group

# The runtime passes on no variables, and its configuration is on the disk. So they travel on descriptor 4, with the secrets.
LC_ALL=C awk -v quote="'" 'BEGIN {
  for (name in ENVIRON) if (name ~ /^ATELIER_[A-Z0-9_]+$/) {
    value = ENVIRON[name]
    gsub(quote, quote "\"" quote "\"" quote, value)
    print "export " name "=" quote value quote
  }
}' >image/variables
# The runtime would set its own umask.
echo "umask $(umask)" >>image/variables

# crun before 1.24 gives its standard streams to the account, so a device such as /dev/null would get another owner. The two
# outputs are the job's own pipes or files.
if [ -c /proc/self/fd/0 ]; then
  : >image/input
  exec <image/input
  rm image/input
  echo 'exec </dev/null' >>image/variables
fi
exec 4<image/variables
rm image/variables

# crun refuses a server that has both versions of cgroups, although it manages none here. The job is in its cgroups already.
if [ -e /sys/fs/cgroup/unified/cgroup.procs ]; then umount --lazy /sys/fs/cgroup/unified; fi

set -- "$runtime" --root image/state --cgroup-manager=disabled run --pid-file program --no-new-keyring --preserve-fds 2 job
# shellcheck disable=SC2086
[ "$groups" = keep ] || set -- setpriv --groups "$(printf '%s\n' $ids | paste -s -d ,)" "$@"
exec "$@"
