# shellcheck shell=sh
# Becomes a login shell whose PATH begins like that of the session, although startup files of the system may reset it.
case "$SHELL" in
  */bash) exec "$SHELL" --rcfile "$ATELIER_DIRECTORY/bashrc" ;;
esac
# shellcheck source=/dev/null
. "$ATELIER_DIRECTORY/enter"
if [ -s "$ATELIER_DIRECTORY/notice" ]; then cat "$ATELIER_DIRECTORY/notice"; fi
case "$SHELL" in
  */zsh | */fish) exec "$SHELL" -l ;;
  *) exec "$SHELL" ;;
esac
