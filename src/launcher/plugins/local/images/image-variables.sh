# shellcheck shell=sh
# Keeps the programs and libraries of an image apart from those of the server. become-job.sh calls these functions inside the
# image, as the job's account. ATELIER_IMAGE is the name of the image, and job-image.ts sets the numbered variables.

# Gives the login the variables of the image.
atelier_take_image_variables() {
  # The image may lack the locale and the shell of the server.
  unset LANG LANGUAGE LC_ALL
  [ -x "$SHELL" ] || SHELL=/bin/bash
  [ -x "$SHELL" ] || SHELL=/bin/sh
  each take ATELIER_IMAGE_ENV_
  # Each image has its own personal libraries, because compiled packages of one image break in another.
  export ATELIER_IMAGE_LIBRARIES="$HOME/.local/share/atelier/images/$ATELIER_IMAGE"
  PATH=$PATH:$ATELIER_IMAGE_LIBRARIES/python/bin
  export ATELIER_IMAGE_PATH="$PATH"
}

# Undoes what the user's startup files have chosen for the server. The rest of their PATH follows that of the image.
atelier_prefer_image() {
  [ -n "${ATELIER_IMAGE_PATH:-}" ] || return 0
  eval "$ATELIER_IMAGE_CHOICES"
  case "$PATH:" in "$ATELIER_IMAGE_PATH":*) ;; *) PATH=$ATELIER_IMAGE_PATH:$PATH ;; esac
}
