# shellcheck shell=sh
# Prepares new network and mount namespaces, and becomes the command after $1. $1 is a folder with
# files for /etc and /usr/local/bin.
set -eu
# A mount of single files would disappear when useradd replaces them outside. New accounts go to $1/etc.
mkdir "$1/etc-work"
mount -t overlay overlay -o "lowerdir=/etc,upperdir=$1/etc,workdir=$1/etc-work" /etc
mount -t overlay overlay -o "lowerdir=$1/bin:/usr/local/bin" /usr/local/bin
shift
ip link set lo up
# The kernel gives up unacknowledged data after about 25 s instead of 15 minutes.
echo 6 >/proc/sys/net/ipv4/tcp_retries2
exec "$@"
