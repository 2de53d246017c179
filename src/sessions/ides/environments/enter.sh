# shellcheck shell=sh
# Interactive shells of a session read this file after their startup files, which may have reset PATH or activated another
# conda environment.
PATH=$ATELIER_PATH$PATH
if [ -f "$ATELIER_DIRECTORY/activate" ]; then
  eval "$(bash "$ATELIER_DIRECTORY/activate" "$ATELIER_R_ENVIRONMENT" "$ATELIER_ENVIRONMENT" terminal </dev/null)"
fi
if [ -s "$ATELIER_DIRECTORY/notice" ]; then cat "$ATELIER_DIRECTORY/notice"; fi
