# shellcheck shell=sh
# A folder remembers the environment that was chosen for a session there, for its next sessions. Jobs never read this. The
# home directory remembers nothing, because sessions without a folder start there. The caller sets `home`.
# shellcheck disable=SC2154

# Prints a line with a folder, a tab and an environment for each choice.
remembered_lines() {
  remembered=$home/.config/atelier/session-environments
  # Release 0.1.0-early.2 wrote this file. It must not change, because the schedules of that release depend on it.
  if [ ! -f "$remembered" ]; then remembered=$home/.config/atelier/environments; fi
  if [ ! -f "$remembered" ]; then return 0; fi
  while IFS='	' read -r known other; do
    if [ "$known" != "$home" ] && [ "$known" != "${1:-}" ]; then printf '%s\t%s\n' "$known" "$other"; fi
  done <"$remembered"
}

# Sets `environment` to the one that the folder $1 remembers. Fails if there is none.
find_remembered() {
  if [ "$1" = "$home" ]; then return 1; fi
  environment=$(remembered_lines | while IFS='	' read -r known other; do
    if [ "$known" = "$1" ]; then printf %s "$other"; fi
  done)
  [ -n "$environment" ] && has_python
}

# Notes the environment $2 for the folder $1. If $2 is empty, the folder forgets its environment.
remember() {
  if [ "$1" = "$home" ]; then return 0; fi
  set -- "$1" "$2" "$home/.config/atelier/session-environments"
  mkdir -p -- "${3%/*}" || return 1
  # A full disk must not cost the old file.
  if (remembered_lines "$1" && if [ -n "$2" ]; then printf '%s\t%s\n' "$1" "$2"; fi) >"$3.$$" && mv -f -- "$3.$$" "$3"; then
    return 0
  fi
  rm -f -- "$3.$$"
  return 1
}
