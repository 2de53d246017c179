# shellcheck shell=sh
# Interactive shells of a session read this file after their startup files, which may have reset PATH or activated another
# conda environment.
PATH=$ATELIER_PATH$PATH
if [ -f "$ATELIER_DIRECTORY/activate" ]; then
  eval "$(bash "$ATELIER_DIRECTORY/activate" "$ATELIER_R_ENVIRONMENT" "$ATELIER_ENVIRONMENT" </dev/null)"
fi
. ./leave-conda.sh
leave_other_conda "$ATELIER_ENVIRONMENT" terminal
unset -f leave_other_conda
if [ -s "$ATELIER_DIRECTORY/notice" ]; then cat "$ATELIER_DIRECTORY/notice"; fi
