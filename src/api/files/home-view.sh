# shellcheck shell=sh
# Checks, as the user, a folder that another node has just created
# in the user's home directory. ATELIER_LOOK_AT contains the folder's name. The script prints
# `apart` if the folder is missing, and `no-locks` if it can create the existing file `lock` again.
# Otherwise it renames a file of its own to `seen-` and ATELIER_NODE_NAME, and prints `shared`.
case "$ATELIER_LOOK_AT" in .atelier-doctor-*) ;; *) echo apart; exit 0 ;; esac
case "$ATELIER_LOOK_AT" in */*) echo apart; exit 0 ;; esac
cd "$HOME/$ATELIER_LOOK_AT" 2>/dev/null || { echo apart; exit 0; }
set -C
(: >lock) 2>/dev/null && { echo no-locks; exit 0; }
(: >"new-$ATELIER_NODE_NAME") 2>/dev/null && mv "new-$ATELIER_NODE_NAME" "seen-$ATELIER_NODE_NAME"
echo shared
