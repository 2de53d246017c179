# shellcheck shell=sh
# Enters the environment of an app's session and becomes its front, which starts run-command.sh. app.ts gives the values.
. "$ATELIER_RUNTIME/ides/session.sh"

forget_secret() { unset ATELIER_APP_SECRET; }

# Terminals and desktops need UTF-8, and jobs on Slurm may start without a locale.
export LANG="${LANG:-C.UTF-8}"
load_chosen_modules
find_folder
enter_session_environment any
finish_commands
offer_ssh forget_secret
cd -- "$folder"
export ATELIER_FOLDER="$folder"
# The user's options for Node are for the programs in the session, and not for the front.
export ATELIER_NODE_OPTIONS="${NODE_OPTIONS:-}"
unset NODE_OPTIONS
# shellcheck disable=SC2016 # For the bash that the front starts.
become_ide "$GIVEN_NODE" "${GIVEN_MAIN%/*}/app-front.js" "$GIVEN_SETTINGS" '. "$ATELIER_RUNTIME/ides/apps/run-command.sh"'
