# shellcheck shell=sh
# Keeps the programs and libraries of an image apart from those that the user's startup files choose for a server.

# The variables that choose an installation of Python or R, or its packages.
ATELIER_CHOICE_NAMES='VIRTUAL_ENV CONDA_PREFIX CONDA_DEFAULT_ENV CONDA_SHLVL PYTHONHOME PYTHONUSERBASE R_HOME R_LIBS R_LIBS_SITE R_LIBS_USER'

# Notes the current choices as those of the image. ATELIER_IMAGE_CHOICES gets the commands that restore them, also in terminals.
atelier_note_image_choices() {
  export ATELIER_IMAGE_PATH="$PATH" ATELIER_IMAGE_CHOICES=
  for ATELIER_NAME in $ATELIER_CHOICE_NAMES; do
    eval "set -- \${$ATELIER_NAME+\"\$$ATELIER_NAME\"}"
    case "$#:${1:-}" in
      0:) set -- "unset $ATELIER_NAME" ;;
      *\'*) set -- "export $ATELIER_NAME='$(printf %s "$1" | sed "s/'/'\\\\''/g")'" ;;
      *) set -- "export $ATELIER_NAME='$1'" ;;
    esac
    ATELIER_IMAGE_CHOICES="$ATELIER_IMAGE_CHOICES$1; "
  done
}

# Undoes what the user's startup files have chosen. The rest of their PATH follows that of the image.
atelier_prefer_image() {
  [ -n "${ATELIER_IMAGE_PATH:-}" ] || return 0
  eval "$ATELIER_IMAGE_CHOICES"
  case "$PATH:" in "$ATELIER_IMAGE_PATH":*) ;; *) PATH=$ATELIER_IMAGE_PATH:$PATH ;; esac
}
