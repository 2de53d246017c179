# shellcheck shell=sh
# Prints the credential $1 of the session or job in whose folder this file lies. Exit codes: 3 if the user has lost it, 4 if
# the user has none, 5 if it has lapsed, and 1 if no node answers. The key is never an argument. $2 is an optional query.

# Prints the status of the address $1, and writes its body to the file $2. A user's proxy must not get the key.
request() {
  if command -v curl >/dev/null; then
    printf 'header = "Authorization: Bearer %s"\n' "$key" |
      curl -q -K - -s --noproxy '*' --connect-timeout 3 -m 45 -o "$2" -w '%{http_code}' "$1" || echo ' incomplete'
  else
    printf %s "$key" | python3 -I "$folder/.request.py" "$1" "$2"
  fi 2>/dev/null
}

umask 077
folder=${0%/*}
read -r key <"$folder/.key"
read -r addresses <"$folder/.addresses"
read -r home_host <"$folder/.host"
host=$(uname -n)
body=$folder/.body.$host.$$
trap 'rm -f "$body"' EXIT
problem="No node of Atelier answers, or curl and python3 are missing here."
for address in $addresses; do
  # On another host, any account could listen at a loopback address.
  case $address in *://127.* | *://localhost:* | *'://[::1]'*) [ "$host" = "$home_host" ] || continue ;; esac
  rm -f "$body"
  status=$(request "$address/credentials/files/$1${2:-}" "$body")
  [ "$status" != 200 ] || { cat "$body"; exit 0; }
  said=$(sed -n 's/^{"error":.*"message":"\(.*\)"}}$/\1/p' "$body" 2>/dev/null | sed 's/\\"/"/g')
  problem=${said:-$problem}
  case $status in 403) code=3 ;; 409) code=4 ;; 410) code=5 ;; *) continue ;; esac
  break
done
printf 'atelier: %s: %s\n' "$1" "$problem" >&2
exit "${code:-1}"
