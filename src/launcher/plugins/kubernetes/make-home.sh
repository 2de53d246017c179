# shellcheck shell=sh
# Creates the home directory $1 if it is missing. If root runs this, $2 is the owner that a directory of root gets. The last
# line of the output becomes the reason why the job did not start.
home=$1 owner=${2-}

# Uses the stream of the failed command, because the log keeps no order between two streams.
fail() {
  echo "Cannot $1 the home directory. Ask an administrator to $2." >&2
  exit 1
}

if [ -z "$owner" ]; then
  advice='create it, or to let users write to the top directory of the volume (mode 1777)'
else
  advice='create it, or to set create_home = "user" if the file server gives root no rights (root squash)'
fi
# shellcheck disable=SC2174 # Only the home itself is private.
[ -d "$home" ] || mkdir -p -m 700 "$home" || fail create "$advice"
if [ -n "$owner" ] && [ "$(stat -c %u "$home")" = 0 ]; then
  { chmod 700 "$home" && chown "$owner" "$home"; } || fail 'set the owner of' "$advice"
fi
