# shellcheck shell=sh
# Helps to write commands such as `R` that first load an environment module.
. "$ATELIER_RUNTIME/environments/load-module.sh"

quoted() { printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")"; }

# Prints the lines with which a script loads the module $1.
print_module_lines() {
  cat "$ATELIER_RUNTIME/environments/load-module.sh"
  printf 'load_module %s\n' "$(quoted "$1")"
}
