# shellcheck shell=sh
# Prints a message if the server has the path $1, but the image of this job or session does not show it. Otherwise it fails.
atelier_explain_hidden_path() {
  [ -n "${ATELIER_IMAGE:-}" ] && [ ! -e "$1" ] && [ -e "/.atelier-host$1" ] || return 1
  printf 'The image %s does not show %s. Work without the image, or ask an administrator to add the folder to images.binds.\n' "$ATELIER_IMAGE" "$1"
}
