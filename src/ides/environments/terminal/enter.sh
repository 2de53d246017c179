# shellcheck shell=sh
# Interactive shells of a session read this file after their startup files, which may have reset PATH or activated another
# conda environment. Users also read it in their profile (docs/users/ssh.md), so it may run twice and must print nothing.
case "$PATH" in "$ATELIER_PATH"*) ;; *) PATH=$ATELIER_PATH$PATH ;; esac
if [ -f "$ATELIER_DIRECTORY/activate" ]; then
  eval "$(bash "$ATELIER_DIRECTORY/activate" "$ATELIER_R_ENVIRONMENT" "$ATELIER_ENVIRONMENT" </dev/null)"
fi
. ../yield-memory.sh
. ../conda/leave-conda.sh
leave_other_conda "$ATELIER_ENVIRONMENT" terminal
unset -f leave_other_conda
