# shellcheck shell=sh
# Sets up the chosen R, and the chosen Python unless it is an environment. environment-values.ts describes the given values.
. "$ATELIER_RUNTIME/environments/module-lines.sh"
. "$ATELIER_RUNTIME/environments/session-modules.sh"

# Loads their modules, for an IDE or job that does not run in Python itself.
load_chosen_modules() {
  # The site's own module scripts may use unset variables.
  set +u
  load_session_modules "$GIVEN_PYTHON_MODULE" "$GIVEN_R_MODULE" || exit 1
  set -u
}

# Makes `python3`, `pip`, `R` and `Rscript` the chosen versions, for this process and its children. They are scripts instead
# of links, because a linked Python would not find its virtual environment.
add_chosen_commands() {
  if [ -z "$GIVEN_FOLDERS" ]; then return 0; fi
  mkdir -p -- "$ATELIER_DIRECTORY/bin"
  if [ -n "$GIVEN_PYTHON_COMMAND" ]; then
    write_command python "$GIVEN_PYTHON_MODULE" "$GIVEN_PYTHON_COMMAND"
    write_command python3 "$GIVEN_PYTHON_MODULE" "$GIVEN_PYTHON_COMMAND"
    write_command pip "$GIVEN_PYTHON_MODULE" "$GIVEN_PYTHON_COMMAND -m pip"
    write_command pip3 "$GIVEN_PYTHON_MODULE" "$GIVEN_PYTHON_COMMAND -m pip"
    unset PYTHONHOME
  fi
  if [ -n "$GIVEN_R_COMMAND" ]; then
    write_command R "$GIVEN_R_MODULE" "$GIVEN_R_COMMAND"
    write_command Rscript "$GIVEN_R_MODULE" "$GIVEN_RSCRIPT_COMMAND"
  fi
  chmod 700 "$ATELIER_DIRECTORY"/bin/*
  export PATH="$ATELIER_DIRECTORY/bin:$GIVEN_OWN_FOLDERS${PATH:-/usr/local/bin:/usr/bin:/bin}"
}

# Writes the command $1, which loads the module $2 if there is one, and runs the quoted words $3 with its arguments.
write_command() {
  {
    echo '#!/bin/sh'
    if [ -n "$2" ]; then print_module_lines "$2"; fi
    printf 'exec %s "$@"\n' "$3"
  } >"$ATELIER_DIRECTORY/bin/$1"
}
