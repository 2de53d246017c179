# shellcheck shell=sh
# Makes the site's package repositories the defaults of pip, uv and R. It uses the files that these programs read first,
# because a variable such as PIP_INDEX_URL would override the user's own configuration.
. "$ATELIER_RUNTIME/ides/environments/lasting-copy.sh"

offer_repositories() {
  if [ -z "$GIVEN_PYTHON_INDEX$GIVEN_R_REPOSITORY${ATELIER_PACKAGES:-}" ]; then return 0; fi
  if ! write_repositories 2>/dev/null; then
    tell "The package repositories and R libraries of this site are not set, because the disk is full or read-only."
    return 0
  fi
  defaults=$(atelier_lasting_copy "$defaults" || printf %s "$defaults")
  if [ -n "$GIVEN_PYTHON_INDEX" ]; then export XDG_CONFIG_DIRS="$defaults:${XDG_CONFIG_DIRS:-/etc/xdg}"; fi
  if [ -n "$GIVEN_R_REPOSITORY${ATELIER_PACKAGES:-}" ]; then export R_PROFILE="${R_PROFILE:-$defaults/Rprofile.site}"; fi
}

# Prints the site profile of each R. It reads R's own site profile first. The user's profile follows.
print_r_profile() {
  echo 'if (file.exists(file.path(R.home("etc"), "Rprofile.site"))) sys.source(file.path(R.home("etc"), "Rprofile.site"), environment())'
  if [ -n "${ATELIER_PACKAGES:-}" ]; then cat "$ATELIER_RUNTIME/environments/r/group-packages.R" || return 1; fi
  [ -n "$GIVEN_R_REPOSITORY" ] || return 0
  cat "$ATELIER_RUNTIME/environments/r/repository.R" && printf 'options(repos = replace(getOption("repos"), "CRAN", %s))\n' "$GIVEN_R_REPOSITORY"
}

write_repositories() {
  defaults=$(mktemp -d "${ATELIER_DIRECTORY:-${TMPDIR:-/tmp}}/repositories.XXXXXX") &&
    mkdir -- "$defaults/pip" "$defaults/uv" &&
    print_r_profile >"$defaults/Rprofile.site" &&
    printf '[global]\nindex-url = %s\n' "$GIVEN_PYTHON_INDEX" >"$defaults/pip/pip.conf" || return 1
  # pip ignores an index without TLS unless it trusts the host.
  case "$GIVEN_PYTHON_INDEX" in
    http:*) set -- "${GIVEN_PYTHON_INDEX#*//}" && printf 'trusted-host = %s\n' "${1%%/*}" >>"$defaults/pip/pip.conf" ;;
  esac
  # uv reads only one file of the system, so ours would hide that of the server.
  [ -e /etc/uv/uv.toml ] || [ -e /etc/xdg/uv/uv.toml ] || printf 'index-url = "%s"\n' "$GIVEN_PYTHON_INDEX" >"$defaults/uv/uv.toml"
}
