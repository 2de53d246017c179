# shellcheck shell=sh
# kept-output.ts sets these variables, unless the session must not keep output. Other programs need not inherit them.
output_folders=${ATELIER_OUTPUT_FOLDERS-}
output_files=${ATELIER_OUTPUT_FILES-}
unset ATELIER_OUTPUT_FOLDERS ATELIER_OUTPUT_FILES

# Writes the extensions that keep the output of cells into the folder $1, and enters that folder.
write_output_keeper() {
  [ -n "$output_files" ] || return 0
  cd -- "$1" || return
  eval "mkdir -p -- $output_folders; set -- $output_files"
  while [ $# -gt 0 ]; do
    printf %s "$2" >"$1"
    shift 2
  done
}
