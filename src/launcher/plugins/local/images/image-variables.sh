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
  ATELIER_LIBRARIES=$HOME/.local/share/atelier/images/$ATELIER_IMAGE
  PATH=$PATH:$ATELIER_LIBRARIES/python/bin
  export ATELIER_IMAGE_PATH="$PATH"
}

# Undoes what the user's startup files have chosen for the server. The rest of their PATH follows that of the image.
atelier_prefer_image() {
  [ -n "${ATELIER_LIBRARIES:-}" ] || return 0
  unset VIRTUAL_ENV CONDA_PREFIX CONDA_DEFAULT_ENV CONDA_SHLVL PYTHONHOME R_HOME R_LIBS R_LIBS_SITE
  each atelier_take_choice ATELIER_IMAGE_ENV_
  export PYTHONUSERBASE="$ATELIER_LIBRARIES/python" R_LIBS_USER="$ATELIER_LIBRARIES/R/%v"
  case "$PATH:" in "$ATELIER_IMAGE_PATH":*) ;; *) PATH=$ATELIER_IMAGE_PATH:$PATH ;; esac
}

atelier_take_choice() {
  eval "case \$$1 in VIRTUAL_ENV=* | CONDA_* | PYTHONHOME=* | R_HOME=* | R_LIBS=* | R_LIBS_SITE=*) take $1 ;; esac"
}
