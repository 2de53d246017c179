# shellcheck shell=sh
# Runs inside the container, and becomes the command after its first two arguments. $1 has the names of the job's own variables.
# $2 names the image's folder for personal libraries, or is empty if the job is not one of Atelier's.
. ../../kit/images/prefer-image.sh
. ../../kit/images/prepare-image.sh

# The variables of the image override those of the job. With APPTAINERENV_NAME, a shell would expand the values, and some
# images lose them.
atelier_restore_variables() {
  for ATELIER_NAME in $1; do eval "export $ATELIER_NAME=\"\$ATELIER_OWN_$ATELIER_NAME\""; done
}

atelier_restore_variables "$1"
if [ -n "$2" ]; then
  atelier_prepare_image "$2" hooks
  atelier_note_image_choices
  atelier_restore_variables "$1"
fi
for ATELIER_NAME in $1; do unset "ATELIER_OWN_$ATELIER_NAME"; done
shift 2
exec "$@"
