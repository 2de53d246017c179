# shellcheck shell=sh
# Prints /etc/nginx/snippets/atelier-listen.conf for the nginx of this server. No form fits all versions: nginx warns about
# "listen … http2" from 1.25.1 on, and older versions refuse "http2 on". Without nginx, it prints the form that all accept.
version=$(PATH=$PATH:/usr/sbin nginx -v 2>&1 | sed -n 's,^nginx version: [^/]*/\([0-9.]*\).*,\1,p')
if printf '%s\n' 1.25.1 "$version" | sort -C -V; then suffix=-1.25; else suffix=; fi
cat "$(dirname "$0")/snippets/atelier-listen$suffix.conf"
