# shellcheck shell=sh
# Reports the beginning of an IDE to the run, with the session and epoch from its token, and becomes the plain IDE.
[ ! -e "${ATELIER_DIRECTORY%/jobs/*}.broken" ] || exit 77
session=${ATELIER_TOKEN#*.}
echo "ide-began $(date +%s%3N) $$ $ATELIER_DIRECTORY $(id -un) ${session%.*}" >>"$GIVEN_WITNESS"
exec "$GIVEN_NODE" "$GIVEN_IDE"
