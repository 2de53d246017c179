# shellcheck shell=sh
# Prepares the variables of a container image for a session or job, on every plugin. It runs inside the image as the job's
# account. Names have a prefix, because this shell has the user's variables.
. ../start/refuse.sh
. ./personal-libraries.sh

atelier_has_hooks() {
  for ATELIER_FILE in /usr/local/bin/start-notebook.d/* /usr/local/bin/before-notebook.d/*; do
    if [ -e "$ATELIER_FILE" ]; then return 0; fi
  done
  return 1
}

atelier_print_hook_variables() {
  { bash "$ATELIER_RUNTIME/launcher/plugins/kit/images/run-hooks.sh" </dev/null 3>&-; echo ATELIER_HOOKS_END=; } |
    while IFS= read -r ATELIER_LINE; do
      # Programs that the hooks have started may keep the pipe open.
      case "$ATELIER_LINE" in *ATELIER_HOOKS_END=) break ;; esac
      printf '%s\n' "$ATELIER_LINE"
    done
}

# Gives this shell the variables that the image's hooks set, such as those of conda and Spark.
atelier_run_hooks() {
  atelier_has_hooks || return 0
  ATELIER_HOOKS=
  command eval "$(atelier_print_hook_variables)"
  [ -n "$ATELIER_HOOKS" ] ||
    atelier_refuse 'A hook of the image in /usr/local/bin/start-notebook.d or before-notebook.d has ended the start. Please tell an administrator.'
}

# $1 names the image's folder for personal libraries. $2 is `hooks`, unless the image's entrypoint has run them.
atelier_prepare_image() {
  # The home of the own account of docker-stacks.
  case "${XDG_CACHE_HOME:-}" in /home/jovyan/*) [ "$HOME" = /home/jovyan ] || unset XDG_CACHE_HOME ;; esac
  if [ "$2" = hooks ]; then atelier_run_hooks; fi
  atelier_use_personal_libraries "$HOME/.local/share/atelier/images/$1"
}
