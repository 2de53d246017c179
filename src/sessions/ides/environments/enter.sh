# shellcheck shell=sh
# Interactive shells of a session read this file after their startup files, which may have reset PATH or activated another
# conda environment.
PATH=$ATELIER_PATH$PATH
if [ -f "$ATELIER_DIRECTORY/activate" ]; then
  eval "$(bash "$ATELIER_DIRECTORY/activate" "$ATELIER_R_ENVIRONMENT" "$ATELIER_ENVIRONMENT" terminal </dev/null)"
fi
# `conda activate` puts an environment in the place of the active one in PATH, which is now behind that of the session.
if [ -n "$ATELIER_ENVIRONMENT" ] && [ "${CONDA_PREFIX:-$ATELIER_ENVIRONMENT}" != "$ATELIER_ENVIRONMENT" ]; then
  unset CONDA_PREFIX CONDA_DEFAULT_ENV
  CONDA_SHLVL=0
fi
if [ -s "$ATELIER_DIRECTORY/notice" ]; then cat "$ATELIER_DIRECTORY/notice"; fi
