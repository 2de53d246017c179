# shellcheck shell=sh
# Repairs the user's commands and kernels if they name a removed build in the folder of the IDEs, GIVEN_IDES. They then
# name the current build by the path that updates keep. If a repair fails, the file stays unchanged.
if [ -n "$GIVEN_IDES" ] && { [ -d "$HOME/.local/bin" ] || [ -d "$HOME/.local/share/jupyter/kernels" ]; }; then (
  # The path of a build of any Atelier, in a command's first line or in JSON.
  any_build='/[^"#!:]*/\.(jupyter|vscode|rstudio)-[[:alnum:]]{6}/'
  find -H "$HOME/.local/bin" "$HOME/.local/share/jupyter/kernels" -maxdepth 2 -type f -size -64k \
    -exec grep -IlE "$any_build" {} + |
    while IFS= read -r file; do
      grep -oE "$any_build" "$file" | sort -u |
        while IFS= read -r build; do
          name=${build%/}
          name=${name##*/}
          family=${name#.}
          family=${family%-*}
          if [ ! -e "$build" ] && [ "${build%"$name/"}" -ef "$GIVEN_IDES" ] && [ -e "$GIVEN_IDES/$family" ] &&
            sed -i "s#/[.]${name#.}/#/$family/#g" "$file"; then
            echo "Atelier repaired $file, which named a removed version of an IDE: $build" >&3
          fi
        done
    done
) 3>&2 2>/dev/null </dev/null; fi
