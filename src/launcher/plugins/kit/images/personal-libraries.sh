# shellcheck shell=sh
# Lets users install packages although an image is read-only, and puts these packages before those of the image. Each image has
# its own libraries, because compiled packages of one image break in another.

# Prints the libraries that the R in the folder $1 would put before the user's. The Rocker Project sets them in Renviron.site.
atelier_print_first_r_libraries() {
  if [ -n "${R_LIBS:-}" ]; then printf %s "$R_LIBS"; return; fi
  # shellcheck disable=SC2016 # For sed.
  sed -n 's/^R_LIBS=${R_LIBS:\{0,1\}-\([^$]*\)}$/\1/p' "$1/etc/Renviron.site" 2>/dev/null | head -n 1 | tr -d "\"'"
}

atelier_use_r_library() {
  export R_LIBS_USER="$ATELIER_IMAGE_LIBRARIES/R/%v${R_LIBS_USER:+:$R_LIBS_USER}"
  command -v R >/dev/null || return 0
  set -- "$(R RHOME 2>/dev/null </dev/null | tail -n 1)"
  set -- "$(atelier_print_first_r_libraries "$1")" "$(sed -n 's/^Version: //p' "$1/library/base/DESCRIPTION" 2>/dev/null)"
  # The colon is an empty list. With an empty text, some versions of R would take the default of Renviron.site.
  if [ -n "$1" ]; then export R_LIBS=: R_LIBS_USER="$R_LIBS_USER:$1"; fi
  # R uses a library only if its folder exists.
  if [ -n "$2" ]; then mkdir -p -- "$ATELIER_IMAGE_LIBRARIES/R/${2%.*}" 2>/dev/null || :; fi
}

# Creates the virtual environment $1, which also has the packages of the environment $2. $3 is like `python3.13`.
atelier_create_venv() (
  set -- "$1" "$2" "$3" "$1.$$"
  trap 'rm -rf -- "$4"' EXIT
  mkdir -p -- "$4/bin" "$4/lib/$3/site-packages" && cat -- "$2/pyvenv.cfg" >"$4/pyvenv.cfg" &&
    printf 'import site; site.addsitedir("%s")\n' "$2/lib/$3/site-packages" >"$4/lib/$3/site-packages/image.pth" || exit
  for name in python python3 "$3"; do ln -s -- "$2/bin/python3" "$4/bin/$name" || exit; done
  if [ -e "$2/bin/pip" ]; then
    for name in pip pip3; do
      # shellcheck disable=SC2016 # For the command.
      printf '#!/bin/sh\nexec "${0%%/*}/python3" -m pip "$@"\n' >"$4/bin/$name" && chmod u+x "$4/bin/$name" || exit
    done
  fi
  # Another job may have been faster.
  mv -T -- "$4" "$1" || [ -d "$1" ]
)

# If the image's Python is a read-only virtual environment that hides the user's packages, puts a personal one in front of it.
atelier_use_personal_venv() {
  set -- "$(command -v python3)"
  set -- "${1%/bin/python3}"
  [ -f "$1/pyvenv.cfg" ] && [ ! -w "$1/lib" ] || return 0
  if grep -qi '^include-system-site-packages *= *true' "$1/pyvenv.cfg"; then return 0; fi
  set -- "$1" "$1"/lib/python3.*
  set -- "$ATELIER_IMAGE_LIBRARIES/venv/${2##*/}$1" "$1" "${2##*/}"
  # With a full home, the user still has the image's packages.
  [ -d "$1" ] || atelier_create_venv "$@" 2>/dev/null || return 0
  PATH=$1/bin:$PATH
  if [ "${VIRTUAL_ENV:-}" = "$2" ]; then VIRTUAL_ENV=$1; fi
}

# The user's own conda environments would read the personal packages of the image's conda too, and prefer them.
atelier_spare_own_conda() {
  set -- "$(command -v python3)"
  [ -d "${1%/bin/python3}/conda-meta" ] || return 0
  export ATELIER_IMAGE_CONDA="${1%/bin/python3}"
  for ATELIER_FILE in "$ATELIER_IMAGE_CONDA"/lib/python3.??; do
    ATELIER_FILE=$PYTHONUSERBASE/lib/${ATELIER_FILE##*/}/site-packages/atelier-conda.pth
    [ -s "$ATELIER_FILE" ] || { mkdir -p -- "${ATELIER_FILE%/*}" && printf '%s\n' >"$ATELIER_FILE" \
      'import os, site, sys; os.path.isdir(sys.prefix + "/conda-meta") and not os.path.samefile(sys.prefix, os.getenv("ATELIER_IMAGE_CONDA", sys.prefix)) and site.USER_SITE in sys.path and sys.path.remove(site.USER_SITE)'; } 2>/dev/null || :
  done
}

# $1 is the folder of the libraries.
atelier_use_personal_libraries() {
  export ATELIER_IMAGE_LIBRARIES="$1" PYTHONUSERBASE="$1/python"
  # Without it, the pip of Debian and Ubuntu also refuses to install into the home.
  export PIP_BREAK_SYSTEM_PACKAGES="${PIP_BREAK_SYSTEM_PACKAGES:-1}"
  # Julia writes to the first of its depots.
  if [ -n "${JULIA_DEPOT_PATH:-}" ]; then JULIA_DEPOT_PATH=$1/julia:$JULIA_DEPOT_PATH; fi
  PATH=$PYTHONUSERBASE/bin:$PATH
  atelier_spare_own_conda
  atelier_use_personal_venv
  atelier_use_r_library
}
