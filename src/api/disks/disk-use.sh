# shellcheck shell=sh
# Prints the space of the home directory and of its file system, and the user's quota: bytes, limit, files, limit.
export LC_ALL=C
cd -- "$HOME" && line=$(df -P . | tail -n 1) || exit 0
device=${line%% *} mount=/${line#*% /}
case "$device" in /dev/*) device=$(uname -n) ;; esac
printf 'ATELIER-NAME %s (%s)\n' "$mount" "$device"
stat -f -c 'ATELIER-SPACE %S %b %f %a' . "$mount"
if [ -n "$GIVEN_PROGRAM" ]; then
  quota=$(timeout 10 "$GIVEN_PROGRAM") || quota="exit code $?"
elif ! quota=$(perl -e "$GIVEN_KERNEL_QUOTA"); then
  # A row has the device, and then use, soft limit, hard limit and grace: in KiB, and for files. A star marks an excess.
  quota=$(timeout 10 quota --verbose --no-wrap --raw-grace -f "$mount" | tr -d '*' |
    awk 'NR == 3 { printf "%.0f %.0f %s %s", $2 * 1024, ($3 ? $3 : $4) * 1024, $6, $7 ? $7 : $8 }')
fi
printf 'ATELIER-QUOTA %s\n' "$quota"
