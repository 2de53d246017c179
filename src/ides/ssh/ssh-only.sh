# shellcheck shell=sh
# Enters the environment of a session without an IDE, and becomes its SSH front.
. "$ATELIER_RUNTIME/ides/session.sh"

load_chosen_modules
find_folder
enter_session_environment any
finish_commands
become_ssh_front "$GIVEN_SESSION"
