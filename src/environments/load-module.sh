# shellcheck shell=sh source=/dev/null
# Loads the environment module $1. Fails if modules are not available or this one does not exist.
load_module() {
  for ATELIER_INIT in "${MODULESHOME:-}/init/sh" /etc/profile.d/modules.sh /etc/profile.d/lmod.sh \
    /usr/share/modules/init/sh /usr/share/lmod/lmod/init/sh; do
    if command -v module >/dev/null 2>&1; then break; fi
    if [ -r "$ATELIER_INIT" ]; then . "$ATELIER_INIT"; fi
  done
  module load "$1" >&2
}
