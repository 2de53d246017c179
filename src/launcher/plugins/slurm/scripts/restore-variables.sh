# shellcheck shell=sh
# Sets the job's variables with the names in $1 again inside its container, because those of the image override them. Then
# becomes the command in the other arguments. With APPTAINERENV_NAME, a shell would expand the values, and some images lose them.
for ATELIER_NAME in $1; do
  eval "export $ATELIER_NAME=\"\$ATELIER_OWN_$ATELIER_NAME\"; unset ATELIER_OWN_$ATELIER_NAME"
done
shift
exec "$@"
