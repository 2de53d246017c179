# shellcheck shell=bash
# Loads the modules and the conda environment that the site wants for every job. Runs in the job's login shell.
if [ "${#GIVEN_MODULES[@]}" != 0 ]; then
  module load "${GIVEN_MODULES[@]}" ||
    { printf 'Cannot load the modules %s on %s.\n' "${GIVEN_MODULES[*]}" "$HOSTNAME"; exit 126; }
  # Names the Python of these modules, which the user's personal environment would hide. The user may have loaded them before.
  if [ "$(command -v python3)" != "$(module unload "${GIVEN_MODULES[@]}" >/dev/null 2>&1; command -v python3)" ]; then
    ATELIER_SITE_PYTHON=$(python3 -c 'import sys; print(sys.prefix)') && export ATELIER_SITE_PYTHON
  fi
fi
if [ -n "$GIVEN_CONDA" ]; then
  { eval "$("${CONDA_EXE:-conda}" shell.bash hook)" && conda activate "$GIVEN_CONDA"; } ||
    { printf 'Cannot activate the conda environment %s on %s.\n' "$GIVEN_CONDA" "$HOSTNAME"; exit 126; }
fi
