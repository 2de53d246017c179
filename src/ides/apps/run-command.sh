# shellcheck shell=bash
# Loads the modules of an app and becomes its command. The front does without them, because they could break Node.
. "$ATELIER_RUNTIME/environments/load-module.sh"
# shellcheck source=/dev/null
. "$ATELIER_DIRECTORY/values"

eval "set -- $GIVEN_MODULES"
for ATELIER_MODULE; do load_module "$ATELIER_MODULE" || exit 1; done
set -- bash -c "$GIVEN_COMMAND" app
if [ -n "$GIVEN_IS_DESKTOP" ]; then exec bash "$ATELIER_RUNTIME/ides/desktop/desktop.sh" "$@"; fi
exec "$@"
