# shellcheck shell=sh
# Starts the job of a pod as all plugins do. The arguments are its command. pod-program.ts gives the values.
. ../kit/start/start.sh
. ../kit/images/prepare-image.sh
. ./check-pod.sh

# Gives the home $1 the files of the image's /etc/skel, as useradd does, unless it has any dot file.
atelier_fill_home() {
  for ATELIER_FILE in "$1"/.[!.]*; do [ ! -e "$ATELIER_FILE" ] || return 0; done
  for ATELIER_FILE in /etc/skel/.[!.]* /etc/skel/*; do
    [ -e "$1/${ATELIER_FILE##*/}" ] || cp -RP "$ATELIER_FILE" "$1/"
  done
}

# The log mixes both outputs anyway, and a single pipe keeps their order.
exec 2>&1
# Kubernetes shows this file in the status of the pod, so it takes the reason of a refusal.
if [ -w /dev/termination-log ]; then exec 3>/dev/termination-log; fi
if [ -n "$GIVEN_NODE" ]; then atelier_check_node "$GIVEN_NODE"; fi
if [ -n "$GIVEN_NEW_HOME" ]; then atelier_fill_home "$GIVEN_NEW_HOME" 2>/dev/null; fi
if [ -n "$GIVEN_WRITABLE" ]; then atelier_check_home "$GIVEN_WRITABLE" "$GIVEN_ADVICE"; fi
if [ -n "$GIVEN_INPUT" ]; then exec <"$GIVEN_INPUT"; fi

# The submitted variables come from the job's Secret, which may lack some of them.
ATELIER_SUBMITTED=
for ATELIER_NAME in $GIVEN_VARIABLES; do
  eval "[ -n \"\${$ATELIER_NAME+set}\" ]" || continue
  eval "ATELIER_SUBMITTED_$ATELIER_NAME=\$$ATELIER_NAME"
  ATELIER_SUBMITTED="$ATELIER_SUBMITTED export $ATELIER_NAME=\"\$ATELIER_SUBMITTED_$ATELIER_NAME\";"
done
atelier_variables() { eval "$ATELIER_SUBMITTED"; }

# Atelier's own image is made for the usual personal environment and R library.
if [ -n "$GIVEN_LIBRARIES" ] && [ -z "${ATELIER_KIT:-}" ]; then atelier_prepare_image "$GIVEN_LIBRARIES" "$GIVEN_HOOKS"; fi
atelier_start "$GIVEN_DIRECTORY"
exec "$@"
