#!/bin/sh
# The shell of RStudio's terminals: the user's login shell, with the R and the Python environment of the session. Startup
# files often reset PATH, so bash reads them from a file of ours, which restores PATH afterwards.
case "$SHELL" in
  */bash)
    # Login shells below this one, such as those of tmux, inherit the command as a function.
    # shellcheck disable=SC2016
    exec env 'BASH_FUNC_atelier%%=() { "${ATELIER_COMMANDS:-$ATELIER_DIRECTORY/bin}/atelier" "$@"; }' "$SHELL" --rcfile "$ATELIER_DIRECTORY/bashrc"
    ;;
  */zsh | */fish) exec "$SHELL" -l ;;
  *) exec "$SHELL" ;;
esac
