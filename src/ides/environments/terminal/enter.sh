# shellcheck shell=sh
# Interactive shells of a session read this file after their startup files, which may have reset PATH or activated another
# conda environment. Users also read it in their profile (docs/users/ssh.md), so it may run twice and must print nothing.
case "$PATH" in "$ATELIER_PATH"*) ;; *) PATH=$ATELIER_PATH$PATH ;; esac
if [ -d "$ATELIER_ENVIRONMENT/conda-meta" ] || [ -n "$ATELIER_R_ENVIRONMENT" ]; then
  eval "$(bash "$ATELIER_RUNTIME/ides/environments/conda/activate-conda.sh" "$ATELIER_R_ENVIRONMENT" "$ATELIER_ENVIRONMENT" </dev/null)"
fi
. "$ATELIER_RUNTIME/ides/environments/yield-memory.sh"
. "$ATELIER_RUNTIME/ides/environments/conda/leave-conda.sh"
leave_other_conda "$ATELIER_ENVIRONMENT" terminal
unset -f leave_other_conda
