# shellcheck shell=sh
# Enters the environment of the folder from which an app was published, and becomes its front. The front gets the copy of
# that folder from the node, and starts serve.sh in it. published-command.ts gives the values.
. "$ATELIER_RUNTIME/ides/session.sh"

export LANG="${LANG:-C.UTF-8}"
load_chosen_modules
find_folder
enter_session_environment any
export ATELIER_PROJECT="$GIVEN_FOLDER" ATELIER_NODE_OPTIONS="${NODE_OPTIONS:-}"
unset NODE_OPTIONS
# shellcheck disable=SC2016 # For the bash that the front starts.
become "$GIVEN_NODE" "${GIVEN_MAIN%/*}/app-front.js" "$GIVEN_SETTINGS" '. "$ATELIER_RUNTIME/ides/apps/published/serve.sh"'
