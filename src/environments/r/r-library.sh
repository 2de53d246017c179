# shellcheck shell=sh
# Creates a missing library of the user in `home`. R uses that library only if its folder exists, and cannot install
# packages from a notebook or job without it.
# shellcheck disable=SC2154
make_r_library() {
  root=$(R RHOME) && version=$(sed -n 's/^Version: //p' "$root/library/base/DESCRIPTION") || return 0
  if [ -n "${ATELIER_IMAGE_LIBRARIES:-}" ]; then set -- "$ATELIER_IMAGE_LIBRARIES/R"; else set -- "$home"/R/*-library; fi
  for library; do
    if [ -d "$library/${version%.*}" ]; then return 0; fi
  done
  # R leaves its temporary folder behind if the session is stopped meanwhile.
  TMPDIR=${ATELIER_DIRECTORY:-${TMPDIR:-/tmp}} nice -n 19 R --vanilla --slave -e 'dir.create(strsplit(Sys.getenv("R_LIBS_USER"), ":")[[1]][1], recursive = TRUE)'
}
