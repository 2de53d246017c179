# shellcheck shell=sh
# Notices virtual environments whose Python is gone or has another minor version, as after an upgrade of the system. The caller
# sets `home` and defines `tell`.
# shellcheck disable=SC2154
. "$ATELIER_RUNTIME/environments/python/known-environments.sh"

# Returns whether the environment $1 has lost its Python, and sets `loss` to a sentence about that.
# shellcheck disable=SC3013 # dash, bash and BusyBox have -ef.
has_lost_python() {
  [ -r "$1/pyvenv.cfg" ] && { [ -L "$1/bin/python" ] || [ -e "$1/bin/python" ]; } || return 1
  made_in='' minor=''
  while IFS=' =' read -r word line || [ -n "$word" ]; do
    case "$word=$line" in home=*) made_in=$line ;; version=3.* | version_info=3.*) minor=${line#3.} ;; esac
  done <"$1/pyvenv.cfg"
  minor=${minor%%[!0-9]*}
  # The usual case starts no program.
  if [ -z "$minor" ] || [ "$1/bin/python" -ef "$made_in/python3.$minor" ]; then return 1; fi
  line=$("$1/bin/python" -I -S -c 'import sys; print(sys.version_info[1])' 2>/dev/null </dev/null) || line=
  case "$line" in
    "$minor") return 1 ;;
    '') loss="It was built with Python 3.$minor, which is gone from the server." ;;
    *) loss="It was built with Python 3.$minor, but the server now has Python 3.$line in its place." ;;
  esac
}

is_in_container() { [ -n "${ATELIER_IN_CONTAINER:-}" ]; }

# Returns whether the environment $1 is the one that the PATH of a container image has.
is_image_python() { is_in_container && [ "$1" = "${ATELIER_SITE_PYTHON:-}" ] && [ "$1" != "${ATELIER_MIRRORED_BUILD:-}/kernel" ]; }

# Returns whether `environment` is the server's Python in one of the site's images (container-python.sh), and sets `offer`.
is_borrowed_python() {
  [ -n "${ATELIER_IMAGE:-}" ] && [ "$environment" = "${ATELIER_MIRRORED_BUILD:-}/kernel" ] || return 1
  offer="The image $ATELIER_IMAGE has no Python, so notebooks in Python run that of the server."
}

# Returns whether $1 is an environment that this image should use but cannot, and sets `offer`. A rebuild would break it elsewhere.
is_for_other_system() {
  { [ "$1" = "$environment" ] || [ "$1" = "$passed_over" ]; } && [ -O "$1" ] && has_lost_python "$1" || return 1
  offer="The Python environment $1 is not used, because it needs Python 3.$minor in $made_in, which this image lacks. Work without the image, or create the environment again inside it."
}

# Returns whether the user's environment $1 needs a rebuild, and sets `offer` to the message about that.
needs_rebuild() {
  if is_in_container; then
    is_for_other_system "$1"
    return
  fi
  # A cluster's module has another Python on purpose.
  [ -z "${ATELIER_SITE_PYTHON:-}" ] && [ -O "$1" ] || return 1
  if [ -f "$1/bin/python" ] && [ ! -x "$1/bin/python" ]; then
    offer="The Python environment $1 does not work, because its Python may not run. If your home is mounted with noexec, create the environment from a Python of the server, and without --copies."
    return 0
  fi
  # The test may start its Python.
  { [ "$1" = "$environment" ] || may_run "$1"; } && has_lost_python "$1" || return 1
  for word in "$home"/.virtualenvs/python3*/".rebuilt-from-${1##*/}"; do
    if [ -e "$word" ]; then return 1; fi
  done
  case "$1" in *[!A-Za-z0-9_./-]*) word=\'$(printf %s "$1" | sed "s/'/'\\\\''/g")\' ;; *) word=$1 ;; esac
  offer="The Python environment $1 does not work. $loss To rebuild it with the same packages, run in a terminal: atelier ide rebuild-environment $word"
}

# Only sessions and their kernels have this variable.
is_in_session() { [ -n "${ATELIER_CHOSEN_IN+set}" ]; }

# Reports all environments that need a rebuild, once in a session. Jupyter's pages show the file. The search runs beside the
# start of the IDE, because the home directory may be slow.
report_lost_pythons() {
  set -- "${ATELIER_DIRECTORY:-}/broken-environments"
  if ! is_in_session || [ -e "$1" ]; then return 0; fi
  (
    { printf '%s\n' "$environment" "$passed_over" && known_environments; } | sort -u | while IFS= read -r place; do
      if needs_rebuild "$place"; then printf '%s\n' "$offer" && tell "$offer"; fi
    done >"$1" &
  )
}

# Reports the environment that a job uses or should use, if it needs a rebuild.
report_lost_python_of_job() {
  if needs_rebuild "$passed_over" || needs_rebuild "$environment"; then tell "$offer"; fi
}
