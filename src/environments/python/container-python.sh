# shellcheck shell=sh
# Makes Jupyter work in a container whose image has another Python than Jupyter's build, or none. The container sees the
# files of its host below ATELIER_HOST_ROOT. The host's Python runs from there with the host's own loader and libraries, so it
# needs nothing of the image. The caller includes python-environment.sh first.

# The Python that runs Jupyter's programs instead of the one in their first line; empty outside such containers.
jupyter_python=

# Creates the environment $1 with the packages and commands of the environment $2. Its Python is `host_python`, which gets
# the option $3 if there is one.
mirror_environment() {
  mkdir -p -- "$1/bin" "$1/lib/$name/site-packages"
  ln -s -- "$2/share" "$2/etc" "$1/"
  ln -s -- "$2/bin" "$1/commands"
  ln -s -- "$2/lib/$name/site-packages" "$1/packages"
  ln -s -- "$host_python" "$1/bin/.python"
  printf 'home = %s\ninclude-system-site-packages = true\n' "${host_python%/*}" >"$1/pyvenv.cfg"
  # The environment ends with the container, so pip installs into the home.
  printf '[install]\nuser = true\n' >"$1/pip.conf"
  echo 'import site, sys; site.addsitedir(sys.prefix + "/packages"); sys.executable = sys.prefix + "/bin/python3"' \
    >"$1/lib/$name/site-packages/mirror.pth"
  for program in "$2"/bin/*; do
    # shellcheck disable=SC2016 # For the commands.
    case "${program##*/}" in
      [Aa]ctivate* | deactivate*) continue ;;
      python*) line='exec "${0%/*}/../../loader" --library-path "${0%/*}/../../libraries:${0%/*}/../../python-libraries${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" "${0%/*}/.python" '${3:-} ;;
      uv | uvx) line='exec "${0%/*}/../commands/${0##*/}"' ;;
      *) line='exec "${0%/*}/python3" "${0%/*}/../commands/${0##*/}"' ;;
    esac
    printf '#!/bin/sh\n%s "$@"\n' "$line" >"$1/bin/${program##*/}"
  done
  chmod 700 "$1"/bin/*
}

# Creates the folder $1, which works like Jupyter's build, and in it the environment `kernel`. Fails if the host has no build.
mirror_build() {
  build=$(readlink -f -- "$GIVEN_JUPYTER_BUILD") || return 1
  for template in "$build"/environments/python3*; do name=${template##*/}; done
  host_python=$ATELIER_HOST_ROOT$(readlink -- "$template/bin/python") || return 1
  # The path that programs name is a link on Debian, which would lead into the image.
  for loader in "$ATELIER_HOST_ROOT/lib/$(uname -m)"-linux-gnu/ld-linux-*.so.* "$ATELIER_HOST_ROOT"/lib64/ld-linux-*.so.*; do
    if [ -x "$loader" ]; then break; fi
  done
  [ -x "$loader" ] && [ -x "$host_python" ] && mkdir -- "$1" || return 1
  ln -s -- "$loader" "$1/loader"
  ln -s -- "${loader%/*}" "$1/libraries"
  ln -s -- "${host_python%/bin/*}/lib" "$1/python-libraries"
  ln -s -- "$build/environments" "$1/environments"
  # The image's PYTHONPATH is for its own Python.
  mirror_environment "$1/venv" "$build/venv" -E
  mirror_environment "$1/kernel" "$template"
}

# Lets Jupyter run with the host's Python, and the user's code with that of the image. An image without one borrows the host's.
use_container_python() {
  if [ -z "${ATELIER_HOST_ROOT:-}" ]; then return 0; fi
  ATELIER_SITE_PYTHON=$(python3 -c 'import sys; print(sys.prefix)' 2>/dev/null </dev/null) || ATELIER_SITE_PYTHON=
  if [ -n "$GIVEN_JUPYTER_BUILD" ] && [ -n "${ATELIER_DIRECTORY:-}" ] && mirror_build "$ATELIER_DIRECTORY/host-python"; then
    jupyter_build=$ATELIER_DIRECTORY/host-python
    # shellcheck disable=SC2034 # For the caller.
    jupyter_python=$jupyter_build/venv/bin/python3
    ATELIER_SITE_PYTHON=${ATELIER_SITE_PYTHON:-$jupyter_build/kernel}
    export ATELIER_MIRRORED_BUILD="$jupyter_build"
  fi
  export ATELIER_SITE_PYTHON ATELIER_IN_CONTAINER=yes
  unset ATELIER_HOST_ROOT
}

# In one of the site's own images, only notebooks borrow the host's Python, because the digest does not pin it. $1 is `kernel`
# for them.
limit_borrowed_python() {
  is_borrowed_python || return 0
  # shellcheck disable=SC2034,SC2154 # lost-python.sh sets `offer`, and the caller reads `environment`.
  if [ "$1" = kernel ]; then tell "$offer"; else environment=; fi
}

use_container_python
