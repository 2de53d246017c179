#!/bin/sh
# Sets up a host with slapd, sssd, pam_oath and two nodes of Atelier. It runs as root in this folder.
#   $1  the secret of Alice's one-time codes
#   $2  the path of Node
set -eu

systemctl stop slapd
rm -rf /etc/ldap/slapd.d /var/lib/ldap/*
cp slapd.conf /etc/ldap/
slapadd -f /etc/ldap/slapd.conf -l people.ldif
chown -R openldap: /var/lib/ldap
install -m 600 sssd.conf /etc/sssd/
systemctl start slapd
systemctl restart sssd

printf '#!/bin/sh\nexec %s /usr/lib/atelier/dist/src/main.js "$@"\n' "$2" > /usr/bin/atelier
chmod 755 /usr/bin/atelier
useradd --system --user-group atelier
useradd --create-home --user-group local
echo local:secret-of-local | chpasswd
(cd / && runuser -u postgres -- createuser atelier && runuser -u postgres -- createdb -O atelier atelier)

echo "HOTP Alice - $1" > /etc/users.oath
cat > /etc/pam.d/atelier << END
auth       include      common-auth
auth       [success=done default=ignore] pam_succeed_if.so quiet uid ne 5001
auth       required     pam_oath.so usersfile=/etc/users.oath window=3
account    include      common-account
END

mkdir -p /etc/atelier
head -c 32 /dev/urandom | base64 > /etc/atelier/cluster.key
chgrp atelier /etc/atelier/cluster.key
chmod 640 /etc/atelier/cluster.key
for at in 1 2; do
  mkdir "/srv/node-$at"
  cat > "/etc/atelier/node-$at.toml" << END
[server]
host = "0.0.0.0"
port = 800$at
[data]
directory = "/srv/node-$at"
[database]
url = "postgres:///atelier?host=/run/postgresql&user=atelier"
[node]
name = "node-$at"
url = "http://127.0.0.1:800$at"
[cluster]
enabled = true
key_file = "/etc/atelier/cluster.key"
[gossip]
host = "127.0.0.1"
port = 700$at
[ides]
directory = "/srv/ides"
[launcher]
private_ports = "apps"
[auth]
method = "pam"
required_group = ["faculty", "students", "local"]
admin_group = "admins"
outage_grace_seconds = 3600
END
  for part in launcher node; do
    systemd-run --quiet --unit="$part-$at" atelier "$part" --config "/etc/atelier/node-$at.toml"
  done
done
