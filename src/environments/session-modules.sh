# shellcheck shell=sh
# Loads the modules of the chosen Python and R. Names have a prefix, because terminals run this with the user's variables.
. "$ATELIER_RUNTIME/environments/load-module.sh"

# Loads the modules in the arguments, and fails if one does not load. Sets ATELIER_MODULE_PATH to the folders that they add to
# PATH, each with a colon after it. Terminals need these again, because their startup files may reset PATH.
load_session_modules() {
  ATELIER_MODULE_PATH='' ATELIER_OLD_PATH=:${PATH:-}:
  for ATELIER_MODULE; do [ -z "$ATELIER_MODULE" ] || load_module "$ATELIER_MODULE" || return 1; done
  ATELIER_REST=${PATH:+$PATH:}
  while [ -n "$ATELIER_REST" ]; do
    case "$ATELIER_OLD_PATH" in
      *":${ATELIER_REST%%:*}:"*) ;;
      *) ATELIER_MODULE_PATH=$ATELIER_MODULE_PATH${ATELIER_REST%%:*}: ;;
    esac
    ATELIER_REST=${ATELIER_REST#*:}
  done
}

# Loads the modules in ATELIER_MODULES for a terminal or SSH connection of Jupyter, whose own Python they could break.
load_deferred_modules() {
  [ -n "${ATELIER_MODULES:-}" ] || return 0
  # The commands of the session stay first.
  PATH=${PATH#"$ATELIER_PATH"}
  # shellcheck disable=SC2086 # A list of names.
  load_session_modules $ATELIER_MODULES || :
  PATH=$ATELIER_PATH$PATH ATELIER_PATH=$ATELIER_PATH$ATELIER_MODULE_PATH
  unset ATELIER_MODULES
}
