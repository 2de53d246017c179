# shellcheck shell=sh
# The kernels of a Jupyter session. kernels.ts gives the values.
# shellcheck disable=SC2154

# Writes the default kernels, which use the environment of each notebook, and starts to list those of all environments.
# Without any environment, the default for Python is Jupyter's own.
write_kernels() {
  printf %s "$GIVEN_KERNEL" >"$ATELIER_DIRECTORY/kernel"
  printf %s "$GIVEN_LIST_KERNELS" >"$ATELIER_DIRECTORY/list-kernels"
  export ATELIER_KERNELS="$jupyter_build/environments"
  # The label is part of a JSON text, so it contains no name that a user has chosen.
  case "$environment" in
    "${ATELIER_SITE_PYTHON:-/}") label="the cluster's" ;;
    "$ATELIER_DIRECTORY"/*) label=temporary ;;
    *) if [ -n "$ATELIER_CHOSEN_IN" ]; then label=${GIVEN_LABEL:-as chosen}; else label='your own'; fi ;;
  esac
  if [ -n "$environment$GIVEN_PYTHON" ]; then
    printf '%s%s%s' "$GIVEN_BEFORE_LABEL" "$label" "$GIVEN_AFTER_LABEL" >"$share/kernels/python3/kernel.json"
  fi
  # Replaces the command of an installed kernel only. An R from conda has its kernel in its own environment.
  for place in /usr/local/share/jupyter /usr/share/jupyter ${GIVEN_R_SHARE:+"$GIVEN_R_SHARE"}; do
    if [ -d "$place/kernels/ir" ] && [ ! -e "$home/.local/share/jupyter/kernels/ir" ]; then
      printf %s "$GIVEN_R_KERNEL" >"$share/kernels/ir/kernel.json"
    fi
  done
  export JUPYTER_PATH="$share${JUPYTER_PATH:+:$JUPYTER_PATH}"
  (/bin/sh "$ATELIER_DIRECTORY/list-kernels" >/dev/null 2>&1 </dev/null &)
}
