# shellcheck shell=sh
# Refuses a session whose pod cannot do its work, before the user types anything. start-pod.sh includes this file.

# Checks that the Node at $1, which Atelier brings, runs with the libraries of the image.
atelier_check_node() {
  [ -e "$1" ] || atelier_refuse "The pod has no Node at $1. Ask an administrator to check [programs] in the settings of the cluster."
  ATELIER_SAID=$("$1" --version 2>&1) && return
  # Without the loader of glibc, the shell says that the program itself is missing.
  case "$ATELIER_SAID" in
    *'shared libraries: libatomic'*)
      atelier_refuse "The image $GIVEN_IMAGE lacks libatomic, which the Node at $1 needs. Ask an administrator to add it, or to use the Node of Atelier's package."
      ;;
    *GLIBC* | *CXXABI* | *'not found'* | *'No such file'* | *relocating*)
      printf '%s\n' "$ATELIER_SAID"
      atelier_refuse "The image $GIVEN_IMAGE lacks glibc 2.28 or newer with libstdc++, which sessions need. Choose another image: Debian 10, Ubuntu 20.04, RHEL 8 and newer work, but Alpine does not."
      ;;
    *) atelier_refuse "Node at $1 does not run in the image $GIVEN_IMAGE: $ATELIER_SAID" ;;
  esac
}

# Checks that the user can write to the home directory $1, and otherwise gives the advice $2. A full disk passes, because
# the user needs a session to clean it.
atelier_check_home() {
  [ -d "$1" ] || atelier_refuse "Your home directory $1 does not exist on this cluster. Ask an administrator to create it."
  # Only the file server knows who may write, so the mode of the directory proves nothing.
  ATELIER_PROBE=$1/.atelier-probe-$ATELIER_JOB_ID
  if ATELIER_SAID=$( (LC_ALL=C && : >"$ATELIER_PROBE") 2>&1); then
    rm -f "$ATELIER_PROBE"
    return
  fi
  case "$ATELIER_SAID" in
    *'Permission denied'* | *'Read-only'* | *'not permitted'*)
      atelier_refuse "You cannot write to your home directory $1, so you could not save your work. $2"
      ;;
  esac
}
