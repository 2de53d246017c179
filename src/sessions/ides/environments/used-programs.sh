# shellcheck shell=sh
# Prints which Python and R the commands `python3` and `R` run, as lines that used-programs.ts reads. $1 begins each line.

print_python() {
  program=${GIVEN_PYTHON:-$(command -v python3)} || return 0
  version=${GIVEN_PYTHON_VERSION:+Python $GIVEN_PYTHON_VERSION}
  if [ -z "$version" ]; then version=$("$program" -V 2>/dev/null </dev/null) || return 0; fi
  printf '%s%s at %s\n' "$1" "$version" "$program"
}

# Reads the version from R's files if it can, because R's start script is slow.
print_r() {
  program=${GIVEN_R:-$(command -v R)} || return 0
  version=$GIVEN_R_VERSION
  if [ -z "$version" ]; then
    while IFS='=' read -r name value; do
      if [ "$name" = R_HOME_DIR ]; then break; fi
    done <"$program"
    if [ "$name" = R_HOME_DIR ] && [ -r "$value/library/base/DESCRIPTION" ]; then
      while read -r name version; do
        if [ "$name" = Version: ]; then break; fi
      done <"$value/library/base/DESCRIPTION"
    else
      version=$("$program" --version 2>/dev/null </dev/null | sed -n 's/^R version \([0-9.]*\).*/\1/p')
    fi
  fi
  printf '%sR %s at %s\n' "$1" "$version" "$program"
}
