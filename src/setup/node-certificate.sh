# shellcheck shell=sh
# Gives this server a certificate for its address $1 from the cluster's authority, unless it has one that lasts another 90
# days. Then makes the node and Postgres use it. Setup and atelier-certificate.timer run this file as root.
set -eu
umask 022
address=$1
postgres=/etc/ssl/atelier-postgres
cd /etc/atelier/cluster-tls

later=$(($(date +%s) + 90 * 86400))
if ! openssl verify -no-CApath -no-CAstore -CAfile authority.pem -verify_ip "$address" -attime "$later" node.pem >/dev/null 2>&1; then
  openssl req -new -x509 -key node.key -CA authority.pem -CAkey authority.key -days 365 -subj "/CN=$address" \
    -addext "subjectAltName=IP:$address" -addext basicConstraints=critical,CA:FALSE \
    -addext extendedKeyUsage=serverAuth,clientAuth -out node.pem.new
  # The next run continues if this one is interrupted.
  if [ -e node.pem ]; then touch restart-needed; fi
  sync node.pem.new
  mv node.pem.new node.pem
fi

if [ -d "$postgres" ] && ! cmp -s node.pem "$postgres/server.pem"; then
  install -o postgres -m 600 node.key "$postgres/server.key"
  install -o postgres -m 644 node.pem "$postgres/server.pem"
  systemctl try-reload-or-restart postgresql
fi

# A node reads its certificate only when it starts. Sessions keep running.
if [ -e restart-needed ]; then
  systemctl try-restart atelier
  rm restart-needed
fi
