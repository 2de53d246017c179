# shellcheck shell=bash source=/dev/null
# Reads the startup files of a login shell as bash does, then those of the account's own shell. Runs the site's setup, and prints
# the result on descriptor 7. It does so even if a file exits, fails, takes too long, or replaces the shell with `exec`. Without
# bash, it runs in sh.

# Environment Modules define `module` as a function that only bash can export, so scripts would not have it. Setting
# BASH_ENV makes each bash that runs a script define it. Lmod does this itself.
atelier_export_module() {
  if [ -z "${BASH_ENV:-}" ] && [ -r "${MODULESHOME:-}/init/bash" ] && command -v module >/dev/null; then
    export BASH_ENV="$MODULESHOME/init/bash"
  fi
}

atelier_save() {
  (
    [ -z "${BASH_VERSION:-}" ] || trap - DEBUG
    set +eu
    atelier_export_module
    eval "$GIVEN_SETUP"
    # Exported functions, such as `spack`, travel in one variable, whose size the system limits.
    ATELIER_FUNCTIONS=$(declare -fx 2>/dev/null) || :
    [ "${#ATELIER_FUNCTIONS}" -gt 100000 ] || export ATELIER_FUNCTIONS
    /bin/sh -c "$GIVEN_SAVE_LOGIN" >&7 || :
  )
  # With `||` after the subshell, bash would ignore a `set -e` of the setup.
  case $? in 0) ;; *) echo ATELIER_LOGIN=refused >&7 ;; esac
}

# Atelier's programs travel in long variables. The job's shell keeps them, and would read them back byte by byte.
atelier_drop_programs() {
  for atelier_name in "${!ATELIER_@}"; do
    atelier_value=${!atelier_name}
    [ "${#atelier_value}" -lt 2000 ] || unset "$atelier_name"
  done
}

# Prints the variables and limits of a login to the shell $1. The command is its input, because tcsh takes no argument beside -l.
# tcsh also closes our descriptors, and warns on its standard output that it has no terminal.
atelier_other_login() {
  read -r atelier_pid _ </proc/self/stat
  # shellcheck disable=SC2016 # For the other shell.
  echo 'exec /bin/sh -c '\''eval "$ATELIER_SAVE"'\' |
    ATELIER_SAVE="unset ATELIER_SAVE; exec >>/proc/$atelier_pid/fd/1; $GIVEN_SAVE_LOGIN" "$1" -l >/dev/null 7>&-
  # Without a last command, this shell could be replaced, and its descriptor with it.
  :
}

trap 'set +e; atelier_save' EXIT
if [ -n "${BASH_VERSION:-}" ]; then
  atelier_drop_programs
  set -T
  trap 'case "$BASH_COMMAND" in "exec "[!0-9\<\>\&\{]*) set +e; atelier_save ;; esac' DEBUG
fi
atelier_path=$PATH atelier_shell=${SHELL:-} atelier_keeps=$GIVEN_KEEP_PATH${LOADEDMODULES:+yes}
[ ! -r /etc/profile ] || . /etc/profile
# Debian's profile resets PATH, which would hide the programs of a container image, or of modules that Slurm's login has loaded.
case "$atelier_keeps:$PATH:" in
  :* | *:"$atelier_path":*) ;;
  *) PATH=$atelier_path:$PATH ;;
esac
if [ -n "${BASH_VERSION:-}" ] && [ -r ~/.bash_profile ]; then . ~/.bash_profile
elif [ -n "${BASH_VERSION:-}" ] && [ -r ~/.bash_login ]; then . ~/.bash_login
elif [ -r ~/.profile ]; then . ~/.profile
fi
set +eu
case "${atelier_shell##*/}" in
  zsh | tcsh | csh) [ ! -x "$atelier_shell" ] || command eval "$(atelier_other_login "$atelier_shell")" ;;
esac
# A startup file may have replaced the trap.
trap - EXIT
atelier_save
