# shellcheck shell=sh
# kept-output.ts sets these variables, unless the session must not keep output. Other programs need not inherit them.
ATELIER_KEEPER_FOLDERS=${ATELIER_OUTPUT_FOLDERS-}
ATELIER_KEEPER_FILES=${ATELIER_OUTPUT_FILES-}
unset ATELIER_OUTPUT_FOLDERS ATELIER_OUTPUT_FILES

# Writes the extensions that keep the output of cells into the folder $1, and enters that folder.
write_output_keeper() {
  [ -n "$ATELIER_KEEPER_FILES" ] || return 0
  cd -- "$1" || return
  eval "mkdir -p -- $ATELIER_KEEPER_FOLDERS; set -- $ATELIER_KEEPER_FILES"
  while [ $# -gt 0 ]; do
    printf %s "$2" >"$1"
    shift 2
  done
}
