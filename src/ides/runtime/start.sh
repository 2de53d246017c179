# shellcheck shell=sh source=/dev/null
# The first program of each session. It stores the values, which kernels and commands read again, and starts the IDE's program.
(umask 077 && printf %s "$GIVEN_VALUES" >"$ATELIER_DIRECTORY/values") || exit
. "$ATELIER_DIRECTORY/values"
# The values of credentials are in a variable, because they contain a key (credentials/run-setup.ts).
eval "unset ATELIER_CREDENTIAL_SETUP; ${ATELIER_CREDENTIAL_SETUP:-}"
. "$ATELIER_RUNTIME/$GIVEN_START"
