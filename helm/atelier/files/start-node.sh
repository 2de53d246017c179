#!/bin/sh
# Starts the node of a pod. $1 is its scheme. The other arguments are settings as KEY=VALUE, and the keys of the hosts at which it
# listens on all addresses.
set -e
scheme=$1
shift
# Kubernetes never starts two pods with one name, so a new pod may use the name of its node at once.
echo "$POD_NAMESPACE/$POD_NAME" >/var/lib/atelier/installation
case $POD_IP in
  *:*) host="[$POD_IP]" ;;
  *) host=$POD_IP ;;
esac
for key; do
  shift
  case $key in
    *=*) set -- "$@" --set "$key" ;;
    # The address :: accepts IPv4 too, but a kernel without IPv6 refuses it.
    *) if [ -e /proc/net/if_inet6 ]; then set -- "$@" --set "$key=::"; fi ;;
  esac
done
exec atelier node --set "node.name=$POD_NAME" --set "node.url=$scheme://$host:8787" "$@"
