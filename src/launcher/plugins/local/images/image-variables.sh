# shellcheck shell=sh
# Gives a job the variables of its image. become-job.sh calls these functions inside the image, as the job's account.
# ATELIER_IMAGE is the name of the image, and job-image.ts sets the numbered variables.
. ../../kit/images/prefer-image.sh
. ../../kit/images/prepare-image.sh

atelier_take_image_variables() {
  # The image may lack the locale and the shell of the server.
  # shellcheck disable=SC2086 # A list of names.
  unset LANG LANGUAGE LC_ALL $ATELIER_CHOICE_NAMES
  [ -x "$SHELL" ] || SHELL=/bin/bash
  [ -x "$SHELL" ] || SHELL=/bin/sh
  each take ATELIER_IMAGE_ENV_
}

# Runs after the check of the home directory, because it uses that directory.
atelier_enter_image() {
  atelier_prepare_image "$ATELIER_IMAGE" hooks
  atelier_note_image_choices
}
