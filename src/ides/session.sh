# shellcheck shell=sh
# The beginning of the script of each IDE, and functions for the rest. session-script.ts describes the given values.
. "$ATELIER_RUNTIME/environments/user-variables.sh"
. "$ATELIER_RUNTIME/ides/repair-home.sh"
set -eu
. "$ATELIER_RUNTIME/environments/terminal/login-shell.sh"
. "$ATELIER_RUNTIME/environments/chosen-programs.sh"
. "$ATELIER_RUNTIME/environments/python/python-environment.sh"
. "$ATELIER_RUNTIME/environments/python/container-python.sh"
. "$ATELIER_RUNTIME/environments/remembered-environments.sh"
. "$ATELIER_RUNTIME/environments/used-programs.sh"
. "$ATELIER_RUNTIME/environments/r/r-library.sh"
. "$ATELIER_RUNTIME/environments/repositories.sh"
. "$ATELIER_RUNTIME/environments/r/shared-renv.sh"
. "$ATELIER_RUNTIME/environments/lent-quarto.sh"
. "$ATELIER_RUNTIME/environments/lasting-commands.sh"
. "$ATELIER_RUNTIME/ides/ssh/offer-ssh.sh"
. "$ATELIER_RUNTIME/ides/add-atelier-command.sh"
. "$ATELIER_RUNTIME/ides/team-links.sh"
. "$ATELIER_RUNTIME/launcher/plugins/kit/start/hidden-path.sh"

# Shows a message in the session's log, and at the start of each new terminal.
tell() { printf '%s\n' "$1" | tee -a "$ATELIER_DIRECTORY/notice" >&2; }

# Sets `home`, and `folder` to the folder that the IDE opens.
find_folder() {
  home=$GIVEN_HOME
  folder=$GIVEN_FOLDER
  # Beside the start, because the file server of the teams may not respond.
  if [ -n "$GIVEN_TEAMS" ]; then (link_teams "$home" >/dev/null </dev/null &); fi
  if [ "$folder" != "$home" ] && [ ! -d "$folder" ]; then
    if atelier_explain_hidden_path "$folder" >&2; then exit 1; fi
    tell "The folder $folder does not exist, or you cannot access it. Opening the home directory instead."
    folder=$home
  fi
}

# Sets `environment` for `folder`. ATELIER_CHOSEN_IN is that folder if the user has chosen the Python, else empty.
choose_session_environment() {
  ATELIER_CHOSEN_IN=$folder
  if [ -n "$GIVEN_ENVIRONMENT" ]; then
    environment=$GIVEN_ENVIRONMENT
    remember "$folder" "$environment" 2>/dev/null || :
  elif must_find_environment; then
    if [ -n "$GIVEN_FORGET" ]; then remember "$folder" '' 2>/dev/null || :; fi
    if [ -n "$GIVEN_FORGET" ] || ! find_remembered "$folder"; then
      if [ -n "$environment" ]; then tell "The environment that you chose for $folder is not used, because it has no Python: $environment"; fi
      ATELIER_CHOSEN_IN=
      find_environment "$folder"
      report_untrusted
    fi
  fi
}

# Remembers the chosen R for `folder`, or else enters the R of that folder. $1 is as for enter_session_environment.
choose_session_r() {
  if [ -n "$GIVEN_R" ]; then
    remember_r "$folder" "$GIVEN_R_ID" 2>/dev/null || :
  else
    find_project_r "$folder" || :
    enter_project_r "$ATELIER_DIRECTORY/bin" "${1#kernel}"
  fi
}

# Enters the environment for `folder`. If $1 is `kernel` instead of `any`, kernels and terminals activate conda
# environments themselves, because the variables of such an environment could break Jupyter's own Python. Afterwards,
# `environment` is its path, or empty if there is none, and ATELIER_PATH is what this function has put before PATH. `used`
# names the Python and R of the session.
enter_session_environment() {
  PATH=${PATH:-/usr/local/bin:/usr/bin:/bin}
  login=$PATH
  add_chosen_commands
  choose_session_r "$1"
  add_quarto
  offer_repositories
  share_renv_library "$folder"
  choose_session_environment
  limit_borrowed_python "$1"
  prepare_beside
  export ATELIER_CHOSEN_IN ATELIER_SHELL_VENV="${VIRTUAL_ENV:-}"
  export ATELIER_ENVIRONMENT="$environment" ATELIER_R_ENVIRONMENT="$r_environment"
  if [ -n "$environment" ]; then enter_environment; fi
  case "$environment" in '' | "$home"/.virtualenvs/* | "$ATELIER_DIRECTORY"/*) ;; *) note_environment "$environment" ;; esac
  # The startup files of a terminal would otherwise hide the programs of modules and of an image.
  ATELIER_PATH=${PATH%"$login"}${ATELIER_MODULE_PATH:-}${ATELIER_IMAGE_PATH:+$ATELIER_IMAGE_PATH:}
  export PATH ATELIER_PATH
  offer_program enter environments/terminal/enter.sh
  offer_program bashrc environments/terminal/bashrc.sh
  offer_program trust environments/trust-command.sh
  separate_multiplexers
  if [ "$1" != kernel ]; then activate_conda terminal; fi
  # The node reads these lines from the log, and expects them in one piece.
  used=$(print_python 'atelier: Using '; print_r 'atelier: Using ') || :
  export ATELIER_PROGRAMS="$used"
  printf '%s\n' "${used:-atelier: Using no Python and no R}" >&2
  # A little later, because R would slow down the start of the IDE.
  if [ -n "$GIVEN_JUPYTER_BUILD" ] && command -v R >/dev/null; then
    ({ sleep 2; make_r_library; } >/dev/null 2>&1 </dev/null &)
  fi
}

# Makes Git refuse the repositories of colleagues who have the same user id.
add_git_command() {
  if [ -z "${ATELIER_SHARED_UID:-}" ] || [ -z "$GIVEN_MAIN" ] || ! program=$(command -v git); then return 0; fi
  {
    printf '#!/bin/sh\nset -- %s "$@"\n' "$(quoted "$program")"
    cat "$ATELIER_RUNTIME/environments/shared-uid-git.sh"
  } >"$ATELIER_DIRECTORY/bin/git"
  chmod 700 "$ATELIER_DIRECTORY/bin/git"
}

# Adds the last commands of the session. Nothing may write to their folder afterwards.
finish_commands() {
  add_atelier_command
  if [ -n "$GIVEN_MAIN" ]; then
    case ":$ATELIER_PATH" in *":$ATELIER_DIRECTORY/bin:"*) ;; *) ATELIER_PATH=$ATELIER_DIRECTORY/bin:$ATELIER_PATH ;; esac
  fi
  add_git_command
  use_lasting_commands
}

# Gives the program $2 of the runtime the name $1 in the session's folder. These names must not change, because users'
# profiles and the fronts of other releases use them.
offer_program() {
  # shellcheck disable=SC2016 # For the shell that reads the file.
  printf '. "$ATELIER_RUNTIME/%s"\n' "$2" >"$ATELIER_DIRECTORY/$1"
}

# Prints the script $1 for a page, in a scope of its own that has the id of the session (page-api.js).
print_page_script() { printf '((SESSION) => {' && cat -- "$1" && printf '})("%s")\n' "$GIVEN_SESSION"; }

# Gives the session its own servers of tmux, screen and zellij, unless the user has chosen their folders. The server of
# another session has that session's environment and limits, and ends with it.
separate_multiplexers() {
  set -- "$ATELIER_DIRECTORY" "$ATELIER_DIRECTORY/"
  # The path of a socket has at most 107 bytes. tmux appends 24. The others append about 55, and create their own folders.
  if [ "${#1}" -gt $((107 - 55)) ]; then set -- "$1" "/tmp/atelier-${1##*/}-"; fi
  if [ "${#1}" -gt $((107 - 24)) ]; then set -- "$(mktemp -d "$2XXXXXX")" "$2"; fi
  export TMUX_TMPDIR="${TMUX_TMPDIR:-$1}" SCREENDIR="${SCREENDIR:-${2}screen}"
  export ZELLIJ_SOCKET_DIR="${ZELLIJ_SOCKET_DIR:-${2}zellij}"
}

# Becomes the command in the arguments. It exports `atelier` as a bash function, which bash passes to all child processes.
# Login shells reset PATH and would not find the command otherwise. The terminals of Jupyter and tmux are login shells.
become_ide() {
  if [ -z "$GIVEN_MAIN" ]; then become "$@"; fi
  # shellcheck disable=SC2016 # For bash.
  become env 'BASH_FUNC_atelier%%=() { "$ATELIER_COMMANDS/atelier" "$@"; }' "$@"
}
