# shellcheck shell=sh
# Prints which Python and R the commands `python3` and `R` run, as lines that used-programs.ts reads. $1 begins each line.
# The caller includes r/project-r.sh first.

print_python() {
  program=${GIVEN_PYTHON:-$(command -v python3)} || return 0
  version=${GIVEN_PYTHON_VERSION:+Python $GIVEN_PYTHON_VERSION}
  if [ -z "$version" ]; then version=$("$program" -V 2>/dev/null </dev/null) || return 0; fi
  printf '%s%s at %s\n' "$1" "$version" "$program"
}

print_r() {
  program=${GIVEN_R:-${r_program:-$(command -v R)}} || return 0
  version=$GIVEN_R_VERSION
  if [ -z "$version" ]; then find_r_version "$program"; fi
  printf '%sR %s at %s\n' "$1" "$version" "$program"
}
