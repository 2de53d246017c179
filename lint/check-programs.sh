#!/bin/bash
# Lints all shell, Python and Perl files below a folder, by default the project. New programs in src/ have stricter rules.
set -euo pipefail
lint=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=install-linters.sh
. "$lint/install-linters.sh"
cd "${1:-$lint/..}"

shell=() python=() perl=()
while IFS= read -r -d '' file; do
  case "$file" in
    *.sh) shell+=("$file") ;;
    *.py) python+=("$file") ;;
    *.pl) perl+=("$file") ;;
    *)
      IFS= read -r first <"$file" || :
      case "$first" in '#!'*python*) python+=("$file") ;; '#!'*sh*) shell+=("$file") ;; esac
      ;;
  esac
done < <(find . '(' -name node_modules -o -name .git -o -path ./dist -o -name .tap ')' -prune \
  -o -type f '(' -name '*.sh' -o -name '*.py' -o -name '*.pl' -o ! -name '*.*' ')' -print0)

status=0
# SC3067: POSIX lacks `test -O`, but dash, bash and BusyBox have it.
# SC2153: takes similar names of given values for typing mistakes. `withValues` refuses a program with a missing value.
"$linters/bin/shellcheck" --exclude=SC3067,SC2153 --external-sources --source-path=SCRIPTDIR:src --format=gcc "${shell[@]}" || status=1
"$linters/bin/ruff" check --config "$lint/ruff.toml" --no-cache --quiet --output-format=concise "${python[@]}" || status=1
for file in "${perl[@]}"; do
  perl -wc "$file" 2>&1 | { ! grep -v ' syntax OK$'; } || status=1
done

is_exempt() { grep -qxF -e "${1##*/}" "$lint/exempt-programs.txt"; }
typed=()
for file in "${python[@]}"; do
  if [[ $file == ./src/* ]] && ! is_exempt "$file"; then typed+=("$file"); fi
done
if [ "${#typed[@]}" -gt 0 ]; then
  options=(--config "$lint/ruff.toml" --no-cache --output-format=concise)
  "$linters/bin/ruff" check "${options[@]}" --quiet --select ANN0,ANN2 "${typed[@]}" || status=1
  "$linters/bin/ruff" format "${options[@]}" --check "${typed[@]}" || status=1
  "$type_checker/bin/ty" check --config-file "$lint/ty.toml" --python "$type_checker" "${typed[@]}" || status=1
fi
while IFS= read -r -d '' file; do
  is_exempt "$file" && continue
  echo "$file:1:1: Write new scripts in TypeScript."
  status=1
done < <(find src/ides '(' -name '*.js' -o -name '*.[cm]js' ')' -print0 2>/dev/null)
exit "$status"
