# shellcheck shell=sh
# Adds the packages of the user's groups to `environment`, if it is the personal one. ATELIER_PACKAGES has their folders,
# separated by colons. PYTHONPATH would hide the user's own packages, and reach the environments of projects too.
# shellcheck disable=SC2154
add_group_packages() {
  case "$environment" in "$home"/.virtualenvs/python3.* | "${ATELIER_DIRECTORY:-}"/python3.*) ;; *) return 0 ;; esac
  # The file names no folder, so the packages go when the user leaves the group.
  set -- "${environment##*/}" "$environment/lib/${environment##*/}/site-packages/atelier-packages.pth" "$ATELIER_PACKAGES:"
  [ -s "$2" ] ||
    echo "import os, site; list(map(site.addsitedir, [each + '/lib/$1/site-packages' for each in os.getenv('ATELIER_PACKAGES', '').split(':') if each]))" >>"$2" ||
    tell "Python lacks the packages of $ATELIER_PACKAGES, because Atelier cannot write $2."
  while [ -n "$3" ]; do
    set -- "$1" "${3%%:*}" "${3#*:}"
    if [ -r "$2/lib/$1/site-packages" ]; then
      case ":$PATH:" in *":$2/bin:"*) ;; *) PATH=$PATH:$2/bin ;; esac
    elif [ -d "$2/lib" ] || [ ! -d "$2/R" ]; then
      tell "Python lacks the packages of $2, because you cannot read $2/lib/$1/site-packages or it does not exist. Ask your administrator."
    fi
  done
}
