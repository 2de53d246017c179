# shellcheck shell=sh
# Runs as the job's account. If the job works in the home directory, the script first checks that it exists. Then it starts
# the job as all plugins do. The arguments are the working directory, the marker of mounted home directories or an empty
# string, and the command. Until this point, all variables have harmless names, because LD_PRELOAD must not affect
# processes of root.
#
# Descriptor 3 takes the reason why the job cannot start, unless the disk is full. job-command.ts sets the numbered variables.
. ../kit/start/start.sh
. ../kit/start/hidden-path.sh
. ./images/image-variables.sh

each() {
  eval "ATELIER_TOTAL=\${$2COUNT:-0}"
  ATELIER_INDEX=0
  while [ "$ATELIER_INDEX" -lt "$ATELIER_TOTAL" ]; do
    "$1" "$2$ATELIER_INDEX"
    ATELIER_INDEX=$((ATELIER_INDEX + 1))
  done
}
take() { eval "export \"\$$1\""; }
atelier_variables() { atelier_prefer_image; each take ATELIER_ENV_; }

unset ATELIER_BECOME_JOB ATELIER_HOME
each take ATELIER_LOGIN_
each unset ATELIER_LOGIN_
if [ -n "${ATELIER_IMAGE:-}" ]; then atelier_take_image_variables; fi
atelier_variables
case "$1/" in
  "$HOME"/*)
    echo "Your home directory $HOME does not respond. Please tell an administrator." >&3 2>/dev/null
    # A lost file server never responds.
    timeout -s KILL 20 /bin/sh -c "$GIVEN_CHECK_HOME" home "$2" "$HOME" || exit 126
    echo >&3 2>/dev/null
    ;;
esac
if [ ! -x "$ATELIER_DIRECTORY/." ]; then
  atelier_refuse "$LOGNAME has no access to $ATELIER_DIRECTORY. An administrator must allow access to each directory above it (chmod o+x)."
fi
if [ ! -e "$1" ] && ATELIER_LINE=$(atelier_explain_hidden_path "$1"); then atelier_refuse "$ATELIER_LINE"; fi
atelier_require_directory "$1"
printf 'prepared\n\n' >&3 2>/dev/null
if [ -n "${ATELIER_IMAGE:-}" ]; then atelier_enter_image; fi
atelier_start "$1"
# The account creates the folder itself, because PAM may have given it another /tmp. Another of its jobs may have done so.
if [ -z "${TMPDIR:-}" ]; then
  mkdir -m 700 -- "$GIVEN_TEMPORARY" 2>/dev/null
  if [ -O "$GIVEN_TEMPORARY" ] && [ ! -L "$GIVEN_TEMPORARY" ]; then export TMPDIR="$GIVEN_TEMPORARY"; fi
fi
eval "$GIVEN_AFTER_LOGIN"
each unset ATELIER_ENV_
each unset ATELIER_IMAGE_ENV_
unset ATELIER_LOGIN_COUNT ATELIER_ENV_COUNT ATELIER_IMAGE_ENV_COUNT ATELIER_TOTAL ATELIER_INDEX
shift 2
exec "$@"
