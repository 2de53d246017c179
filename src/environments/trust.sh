# shellcheck shell=sh
# The rule for folders that other accounts can change: their code runs unasked only if the user trusts the folder, or one
# above it. The caller sets `home`.
# shellcheck disable=SC2154,SC3013 # dash, bash and BusyBox have -ef.
trusted_folders=.config/atelier/trusted-folders

# Returns whether the folder $1 is a volume in a pod whose user id all users have. Each file there seems to be the user's own.
is_shared_volume() {
  [ -n "${ATELIER_SHARED_UID:-}" ] || return 1
  case "$1" in /tmp | /var/tmp | /dev/shm) return 1 ;; esac
  cut -d ' ' -f 5 /proc/self/mountinfo | sed 's/\\040/ /g' | grep -qxF -e "$1"
}

# Returns whether other accounts can change the folder $1 or what starts with it, and sets `real` to its path without links.
# Folders in the home are the user's own. In a team folder, the owner and the mode of a file say nothing.
is_shared() {
  real=$(cd -P -- "$1" 2>/dev/null && printf %s/ "$PWD") || return 1
  real=${real%/}
  above=$real
  while [ -n "$above" ]; do
    if [ "$above" -ef "$home" ]; then return 1; fi
    if is_shared_volume "$above"; then return 0; fi
    above=${above%/*}
    if [ -e "$above/.atelier-teams" ]; then return 0; fi
  done
  (
    uid=$(id -u) own_group=none
    # The second name is that of the private groups which Atelier creates.
    case "$(id -gn)" in "$(id -un)" | "user-$uid") own_group=$(id -g) ;; esac
    # shellcheck disable=SC2010 # The names are fixed, and only ls shows an ACL.
    cd -- "$real/" && ls -dlLn . .git .venv .pixi .Rprofile .Renviron |
      grep -qvE "^(.....-..-[^ ]* +[0-9]+ +($uid|0)|........-.[.]? +[0-9]+ +$uid +$own_group) "
  ) 2>/dev/null
}

# If `real` is in a team whose name a deleted team had, sets `reused_team` to its folder, and `trust_mark` to the time of
# that deletion. Only lines that end with this mark count for the new team.
find_trust_mark() {
  trust_mark='' reused_team='' above=$real
  # Up to the root, because the members of the new team could plant such files further down.
  while [ "${above%/*}" != "$above" ]; do
    if [ -e "${above%/*}/.atelier-teams" ] && [ -f "${above%/*}/.deleted-${above##*/}" ]; then
      read -r trust_mark <"${above%/*}/.deleted-${above##*/}" || :
      trust_mark=" //$trust_mark" reused_team=$above
    fi
    above=${above%/*}
  done
}

# Returns whether the user trusts the folder `real`.
is_trusted() {
  [ -f "$home/$trusted_folders" ] || return 1
  find_trust_mark
  while IFS= read -r above || [ -n "$above" ]; do
    case "$above" in
      *"$trust_mark") above=${above%"$trust_mark"} ;;
      "$reused_team" | "$reused_team"/*) continue ;;
    esac
    case "$real/" in "${above%/}"/*) [ -z "$above" ] || return 0 ;; esac
  done <"$home/$trusted_folders"
  return 1
}

may_run() { ! is_shared "$1" || is_trusted; }

# Makes the pages of the session ask whether the user trusts the folder $1.
ask_for_trust() {
  case "$1" in *[[:cntrl:]]*) return 0 ;; esac
  { printf '%s\n' "$1" >>"${ATELIER_DIRECTORY:-/nonexistent}/untrusted"; } 2>/dev/null || :
}

# Makes R read the user's own startup files instead of those in the folder `real`.
skip_r_startup_files() {
  if [ -e "$real/.Rprofile" ] || [ -e "$real/.Renviron" ] || [ -e "$real/.RData" ]; then ask_for_trust "$real"; fi
  export R_PROFILE_USER="${R_PROFILE_USER:-$home/.Rprofile}" R_ENVIRON_USER="${R_ENVIRON_USER:-$home/.Renviron}"
}
