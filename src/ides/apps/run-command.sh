# shellcheck shell=bash source-path=SCRIPTDIR/../environments
# Loads the modules of an app and becomes its command. The front does without them, because they could break Node.
. ../environments/load-module.sh

eval "set -- $GIVEN_MODULES"
for ATELIER_MODULE; do load_module "$ATELIER_MODULE" || exit 1; done
set -- bash -c "$GIVEN_COMMAND" app
if [ -n "$GIVEN_DESKTOP" ]; then exec bash -c "$GIVEN_DESKTOP" desktop "$@"; fi
exec "$@"
