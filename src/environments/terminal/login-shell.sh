# shellcheck shell=sh
# Sets SHELL to a usable shell, because service accounts do not have one.
case "${SHELL:-}" in
  '' | */nologin | */false) SHELL=/bin/bash ;;
esac
export SHELL
