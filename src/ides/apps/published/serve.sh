# shellcheck shell=bash
# Becomes a published app. A framework listens on the socket if it can, because no other account reaches that on any host.
# shellcheck source=/dev/null
. "$ATELIER_DIRECTORY/values"
entry=./$GIVEN_ENTRY
# The library of renv stays in the project.
if [ -e renv ]; then export RENV_PROJECT="$ATELIER_PROJECT"; fi
export PYTHONUNBUFFERED=1
# The last lines of the log must be the last that the app has written.
exec 2>&1

case $GIVEN_FRAMEWORK in
shiny-r)
  exec Rscript "$ATELIER_RUNTIME/ides/apps/published/serve-shiny.R" "$entry"
  ;;
panel)
  # The node has checked the origin of each WebSocket.
  exec python3 -m panel serve "$entry" --unix-socket "$ATELIER_SOCKET" --allow-websocket-origin '*'
  ;;
voila)
  exec python3 -m voila "$entry" --no-browser --Voila.ip=127.0.0.1 --port="$ATELIER_PORT" --Voila.port_retries=0 \
    --VoilaConfiguration.http_header_envs=X-Atelier-User --VoilaConfiguration.http_header_envs=X-Atelier-Groups
  ;;
command)
  PORT=$ATELIER_PORT exec bash -c "$GIVEN_COMMAND" app
  ;;
*)
  exec python3 "$ATELIER_RUNTIME/ides/apps/published/serve.py" "$GIVEN_FRAMEWORK" "$entry" "$GIVEN_IS_TRIAL"
  ;;
esac
