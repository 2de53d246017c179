# shellcheck shell=sh
# Prints the space of the home directory and of its file system, and the user's quota: bytes, limit, files, limit. Then prints
# the same for each team folder in GIVEN_TEAMS that the user can change. With GIVEN_MEASURES, du stands in for a missing quota.
export LC_ALL=C

# Names the volume at `mount` in a pod. If the pod mounts the user's folder of a volume, all users get the same name.
print_volume_name() {
  inside=$(grep -F " $mount " /proc/self/mountinfo | tail -n 1 | cut -d ' ' -f 4)
  case "$device $inside " in
    *"/${mount##*/} "*) printf 'ATELIER-NAME %s (shared volume)\n' "${mount%/"${USER:-}"}" ;;
    *) printf 'ATELIER-NAME %s (volume)\n' "$mount" ;;
  esac
}

# Enters the folder $1, prints its space, and sets `mount`.
print_space() {
  cd -- "$1" && line=$(df -P . | tail -n 1) || return 1
  device=${line%% *} mount=/${line#*% /}
  case "$device" in /dev/*) device=$(uname -n) ;; esac
  if [ -n "${KUBERNETES_SERVICE_HOST:-}" ]; then print_volume_name; else printf 'ATELIER-NAME %s (%s)\n' "$mount" "$device"; fi
  stat -f -c 'ATELIER-SPACE %S %b %f %a' . "$mount"
}

system_quota() {
  if perl -e "$GIVEN_KERNEL_QUOTA"; then return 0; fi
  # A row has the device, and then use, soft limit, hard limit and grace: in KiB, and for files. A star marks an excess.
  timeout 10 quota --verbose --no-wrap --raw-grace -f "$mount" | tr -d '*' |
    awk 'NR == 3 { printf "%.0f %.0f %s %s", $2 * 1024, ($3 ? $3 : $4) * 1024, $6, $7 ? $7 : $8 }'
}

print_space "$HOME" || exit 0
if [ -n "$GIVEN_PROGRAM" ]; then
  quota=$(timeout 10 "$GIVEN_PROGRAM") || quota="exit code $?"
else
  quota=$(system_quota)
fi
if [ -z "$quota" ] && [ -n "$GIVEN_MEASURES" ]; then quota="$(du -sxB1 . 2>/dev/null | cut -f 1) 0"; fi
printf 'ATELIER-QUOTA %s\n' "$quota"

[ -n "$GIVEN_TEAMS" ] || exit 0
# The teams come last, because their file server may not respond.
echo ATELIER-TEAMS-BEGIN
home_mount=$mount
for team in "$GIVEN_TEAMS"/*; do
  if [ ! -d "$team" ] || [ ! -w "$team" ]; then continue; fi
  printf 'ATELIER-TEAM %s\n' "${team##*/}"
  former=$mount
  if ! print_space "$team" || [ "$mount" = "$home_mount" ]; then continue; fi
  if [ "$mount" != "$former" ]; then quota=$(system_quota); fi
  printf 'ATELIER-QUOTA %s\n' "$quota"
done
echo ATELIER-TEAMS-END
