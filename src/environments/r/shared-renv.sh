# shellcheck shell=sh
# Makes renv copy packages into the project's library if R starts in the shared folder $1. By default, renv links them into
# the user's cache, which colleagues cannot read. The caller includes trust.sh.
share_renv_library() {
  if is_shared "$1"; then export RENV_CONFIG_CACHE_SYMLINKS="${RENV_CONFIG_CACHE_SYMLINKS:-FALSE}"; fi
}
