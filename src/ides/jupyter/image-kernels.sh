# shellcheck shell=sh
# Offers the kernels of a container image to Atelier's Jupyter, which runs with the host's Python (container-python.sh). It
# gets only the kernels, because the image's extensions belong to the image's own Jupyter.

image_share=${ATELIER_DIRECTORY:-/nonexistent}/image-jupyter

# Adds the kernel in the folder $1 as the folder $2.
add_image_kernel() {
  spec=$(cat -- "$1/kernel.json") || return 0
  rest=${spec#*\"argv\"*\"}
  case "${rest%%\"*}" in
    # Jupyter would replace these names with its own Python.
    python | python3 | python3.*)
      cp -RL -- "$1" "$2" && chmod -R u+w -- "$2" &&
        printf '%s"argv":["%s"%s\n' "${spec%%\"argv\"*}" "$ATELIER_SITE_PYTHON/bin/python3" "${rest#*\"}" >"$2/kernel.json"
      ;;
    *) ln -s -- "$1" "$2" ;;
  esac
}

# Takes the kernels beside each folder of the image's PATH. Of two with the same name, the first wins.
offer_image_kernels() {
  [ -n "${ATELIER_MIRRORED_BUILD:-}" ] && mkdir -p -- "$image_share/kernels" || return 0
  folders=${ATELIER_IMAGE_PATH:-$PATH}:
  while [ -n "$folders" ]; do
    bin=${folders%%:*} folders=${folders#*:}
    for kernel in "${bin%/bin}"/share/jupyter/kernels/*; do
      set -- "$image_share/kernels/${kernel##*/}"
      if [ -f "$kernel/kernel.json" ] && [ ! -e "$1" ]; then add_image_kernel "$kernel" "$1" || :; fi
    done
  done
  export JUPYTER_PATH="${JUPYTER_PATH:+$JUPYTER_PATH:}$image_share"
}
