# shellcheck shell=sh
# The start of every job and session, on every plugin. It runs as the job's account, also in images that only have
# BusyBox. A plugin's script includes this file, defines `atelier_variables`, which exports the submitted variables, and
# calls `atelier_start`. Names have a prefix, because this shell gets the user's variables. start-script.ts gives the values.
. ./refuse.sh

atelier_require_directory() {
  (cd -- "$1") 2>/dev/null || atelier_refuse "The directory $1 does not exist, or you have no access to it."
}

# Prints what read-login.sh saves. The startup files run in another shell, because they may exit, hang or replace their
# shell. What they print goes to standard error.
atelier_read_login() {
  set -- /bin/bash --noprofile --login
  [ -x "$1" ] || set -- bash --noprofile --login
  command -v "$1" >/dev/null || set -- /bin/sh
  if timeout -k 2 60 true 2>/dev/null; then set -- timeout -k 2 "$GIVEN_LOGIN_SECONDS" "$@"; fi
  {
    "$@" -c "$GIVEN_READ_LOGIN" login 7>&1 >&2 </dev/null
    printf '\nATELIER_LOGIN_STATUS=%s\n' "$?"
  } | while IFS= read -r ATELIER_LINE; do
    printf '%s\n' "$ATELIER_LINE"
    # Programs that the startup files have started may keep the pipe open.
    case "$ATELIER_LINE" in ATELIER_LOGIN_STATUS=*) break ;; esac
  done
}

# Reports an incomplete login. A session starts anyway, so that its user can repair the files. A Workbench job would give
# another result.
atelier_lacks_login() {
  case "${ATELIER_WORKBENCH_JOB_ID:+job}:${ATELIER_ALLOW_FALLBACK:-}" in
    job:yes) echo "atelier: Warning: $1" >&2 ;;
    job:*) atelier_refuse "$1 (To run the job anyway, add --allow-fallback.)" ;;
    *) echo "$1" >&2 ;;
  esac
}

# Gives this shell the variables, the limits and the umask of a login shell.
atelier_log_in() {
  ATELIER_LOGIN='' ATELIER_LOGIN_STATUS=''
  command eval "$(atelier_read_login)"
  case "$ATELIER_LOGIN_STATUS:$ATELIER_LOGIN" in
    *:refused) exit 126 ;;
    124:* | 137:* | 143:*)
      atelier_lacks_login "The startup files of your login shell took longer than $GIVEN_LOGIN_SECONDS seconds, so some settings may be missing."
      ;;
    *:) atelier_lacks_login "The settings of your login shell could not be saved, so they are missing." ;;
  esac
  if [ -z "$ATELIER_LOGIN" ] && [ -n "$GIVEN_NEEDS_LOGIN" ]; then
    atelier_refuse "The job cannot start without these settings. Check your startup files, such as ~/.bash_profile."
  fi
  [ -z "${BASH_VERSION:-}" ] || command eval "${ATELIER_FUNCTIONS:-}" 2>/dev/null
  unset ATELIER_LOGIN ATELIER_LOGIN_STATUS ATELIER_FUNCTIONS
  # A startup file that replaces PATH must not hide the programs of the system.
  case ":${PATH:-}:" in
    *:/usr/bin:* | *:/bin:*) ;;
    *) PATH="${PATH:+$PATH:}/usr/local/bin:/usr/bin:/bin" ;;
  esac
}

# Sets the site's umask. Without one, it only takes the right to write from other accounts.
atelier_apply_umask() { umask "${GIVEN_UMASK:-go-w}"; }

# Prepares this shell for the job's program, in the working directory $1. Closes descriptor 3.
atelier_start() {
  atelier_apply_umask
  export PATH LANG="${LANG:-C.UTF-8}"
  atelier_variables
  atelier_require_directory "$1"
  # The user's own programs must not write there, because root may read it.
  exec 3>&-
  atelier_log_in
  atelier_apply_umask
  atelier_variables
  cd -- "$1" || exit 126
  unset OLDPWD
}
