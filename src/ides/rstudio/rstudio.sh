# shellcheck shell=sh
# Enters the environment of an RStudio session and becomes its front. rstudio-script.ts gives the values.
# The host's files, if the session runs in an image. session.sh unsets the original variable.
ATELIER_RSTUDIO_HOST=${ATELIER_HOST_ROOT:-}
. "$ATELIER_RUNTIME/ides/session.sh"

# RStudio needs UTF-8, and jobs on Slurm may start without a locale.
export LANG="${LANG:-C.UTF-8}"
load_chosen_modules
find_folder
enter_session_environment any
finish_commands
offer_ssh
cd -- "$home"
# The user's options for Node are for the programs in the session, and not for the front.
export ATELIER_NODE_OPTIONS="${NODE_OPTIONS:-}"
unset NODE_OPTIONS
become "$GIVEN_NODE" "${GIVEN_MAIN%/*}/rstudio-front.js" "$GIVEN_SETTINGS" "$folder" "$ATELIER_RSTUDIO_HOST"
