# shellcheck shell=sh
# Sets up the chosen R, and the chosen Python unless it is an environment. environment-values.ts describes the given values.
. ./load-module.sh

# Loads their modules, for an IDE or job that does not run in Python itself.
load_chosen_modules() {
  # The site's own module scripts may use unset variables.
  set +u
  if [ -n "$GIVEN_PYTHON_MODULE" ]; then load_module "$GIVEN_PYTHON_MODULE" || exit 1; fi
  if [ -n "$GIVEN_R_MODULE" ]; then load_module "$GIVEN_R_MODULE" || exit 1; fi
  set -u
}

# Makes `python3`, `pip`, `R` and `Rscript` the chosen versions, for this process and its children. They are scripts instead
# of links, because a linked Python would not find its virtual environment.
add_chosen_commands() {
  if [ -z "$GIVEN_FOLDERS" ]; then return 0; fi
  mkdir -p -- "$ATELIER_DIRECTORY/bin"
  if [ -n "$GIVEN_PYTHON_COMMAND" ]; then
    printf %s "$GIVEN_PYTHON_COMMAND" >"$ATELIER_DIRECTORY/bin/python"
    printf %s "$GIVEN_PYTHON_COMMAND" >"$ATELIER_DIRECTORY/bin/python3"
    printf %s "$GIVEN_PIP_COMMAND" >"$ATELIER_DIRECTORY/bin/pip"
    printf %s "$GIVEN_PIP_COMMAND" >"$ATELIER_DIRECTORY/bin/pip3"
    unset PYTHONHOME
  fi
  if [ -n "$GIVEN_R_COMMAND" ]; then
    printf %s "$GIVEN_R_COMMAND" >"$ATELIER_DIRECTORY/bin/R"
    printf %s "$GIVEN_RSCRIPT_COMMAND" >"$ATELIER_DIRECTORY/bin/Rscript"
  fi
  chmod 700 "$ATELIER_DIRECTORY"/bin/*
  export PATH="$ATELIER_DIRECTORY/bin:$GIVEN_OWN_FOLDERS${PATH:-/usr/local/bin:/usr/bin:/bin}"
}
