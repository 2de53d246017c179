# shellcheck shell=bash
# Runs the command in the arguments on a screen of its own, which VNC shows at $ATELIER_SOCKET. No TCP port is opened.
. "$ATELIER_RUNTIME/ides/desktop/vnc-server.sh"
# shellcheck source=/dev/null
. "$ATELIER_DIRECTORY/values"

atelier_require() {
  command -v "$1" >/dev/null && return
  echo "atelier: This host has no $1. An administrator must install the package $2." >&2
  exit 127
}
atelier_find_vnc || exit
atelier_require xauth xauth
atelier_require dbus-run-session dbus-daemon
if [ -n "$GIVEN_FILLS_WINDOW" ]; then
  atelier_require matchbox-window-manager matchbox-window-manager
  # shellcheck disable=SC2016 # For that shell.
  set -- bash -c 'matchbox-window-manager -use_titlebar no & exec "$@"' desktop "$@"
fi

ATELIER_SCREEN=$ATELIER_DIRECTORY/screen
mkdir -m 700 -- "$ATELIER_SCREEN" && mkfifo -- "$ATELIER_SCREEN/display" || exit
export XAUTHORITY=$ATELIER_SCREEN/xauthority ICEAUTHORITY=$ATELIER_SCREEN/iceauthority
[ -O "${XDG_RUNTIME_DIR:-}" ] || export XDG_RUNTIME_DIR=$ATELIER_SCREEN
unset SESSION_MANAGER DBUS_SESSION_BUS_ADDRESS WAYLAND_DISPLAY

# X also listens on an abstract socket, which has no file mode. Without a cookie, every account could use the screen.
ATELIER_COOKIE=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
atelier_add_cookie() { echo "add :$1 . $ATELIER_COOKIE" | xauth -q source -; }
: >"$XAUTHORITY"
# The server ignores the number of this entry.
atelier_add_cookie 0 && [ -s "$XAUTHORITY" ] || exit

"${ATELIER_VNC[@]}" -displayfd 3 -auth "$XAUTHORITY" -nolisten tcp -noreset -rfbunixpath "$ATELIER_SOCKET" -rfbunixmode 0600 \
  -SecurityTypes None -AlwaysShared -geometry 1280x800 -depth 24 3>"$ATELIER_SCREEN/display" &
read -r ATELIER_DISPLAY <"$ATELIER_SCREEN/display" && atelier_add_cookie "$ATELIER_DISPLAY" || exit

# The server gives each letter outside its layout an unused key, and the default layout leaves only 19. This one has no
# multimedia keys. Newer servers reuse keys: https://github.com/TigerVNC/tigervnc/pull/1734
xkbcomp -w 0 - ":$ATELIER_DISPLAY" <<'KEYMAP'
xkb_keymap {
  xkb_keycodes { include "evdev+aliases(qwerty)" };
  xkb_types { include "complete" };
  xkb_compat { include "complete" };
  xkb_symbols { include "pc+us" };
};
KEYMAP

# Without a bus of its own, a user's second desktop would join the first.
DISPLAY=:$ATELIER_DISPLAY exec dbus-run-session -- "$@"
