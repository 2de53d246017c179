# shellcheck shell=sh
# Interactive shells of a session read this file after their startup files, which may have reset PATH or activated another
# conda environment. Users also read it in their profile (docs/users/ssh.md), so it may run twice and must print nothing.
if [ -n "${ATELIER_IMAGE_CHOICES:-}" ]; then
  # The function of a virtual environment also restores the prompt.
  if [ "$(command -v deactivate)" = deactivate ]; then deactivate; fi
  eval "$ATELIER_IMAGE_CHOICES"
  [ "${VIRTUAL_ENV:-}" = "$ATELIER_ENVIRONMENT" ] || unset VIRTUAL_ENV
fi
case "$PATH" in "$ATELIER_PATH"*) ;; *) PATH=$ATELIER_PATH$PATH ;; esac
if [ -d "$ATELIER_ENVIRONMENT/conda-meta" ] || [ -n "$ATELIER_R_ENVIRONMENT" ]; then
  eval "$(bash "$ATELIER_RUNTIME/environments/conda/activate-conda.sh" "$ATELIER_R_ENVIRONMENT" "$ATELIER_ENVIRONMENT" </dev/null)"
fi
. "$ATELIER_RUNTIME/environments/yield-memory.sh"
. "$ATELIER_RUNTIME/environments/conda/leave-conda.sh"
leave_other_conda "$ATELIER_ENVIRONMENT" terminal
unset -f leave_other_conda
