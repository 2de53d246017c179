# shellcheck shell=sh
# Removes the variables that are only for the session's Jupyter server. A Jupyter that the user starts would take the
# session's secret and Atelier's extensions from them.
unset JUPYTER_TOKEN
case "${JUPYTER_CONFIG_PATH:-}" in
  "$ATELIER_DIRECTORY/pages") unset JUPYTER_CONFIG_PATH ;;
  "$ATELIER_DIRECTORY/pages:"*) JUPYTER_CONFIG_PATH=${JUPYTER_CONFIG_PATH#"$ATELIER_DIRECTORY/pages:"} ;;
esac
