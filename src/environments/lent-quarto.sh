# shellcheck shell=sh
# shellcheck disable=SC2154
# Lends RStudio's Quarto and pandoc to a user who has none.

# Sets `rstudio_tools` to the folder of Quarto, and `pandoc_folder`. They are those of the RStudio Server that sessions use
# (rstudio-server.ts), or else those of RStudio's build.
find_rstudio_tools() {
  for rserver in "$GIVEN_RSERVER" /usr/local/bin/rserver /usr/bin/rserver /usr/lib/rstudio-server/bin/rserver; do
    [ -x "$rserver" ] || continue
    server_bin=$(dirname -- "$(readlink -f -- "$rserver")")
    if [ "$rserver" != "$GIVEN_RSERVER" ] && [ -e "$server_bin/license-manager" ]; then continue; fi
    case "$(cat -- "$server_bin/../VERSION" 2>/dev/null)" in 1.* | 202[1-3].* | 2024.0*) continue ;; esac
    rstudio_tools=$server_bin/quarto/bin
    pandoc_folder=$rstudio_tools/tools/$(uname -m)
    if [ -x "$rstudio_tools/quarto" ]; then return 0; fi
  done
  rstudio_tools=$rstudio_build/env/bin
  pandoc_folder=$rstudio_tools
}

add_quarto() {
  find_rstudio_tools
  # As in RStudio, rmarkdown finds pandoc by this variable.
  if [ -x "$pandoc_folder/pandoc" ] && ! command -v pandoc >/dev/null; then export RSTUDIO_PANDOC="${RSTUDIO_PANDOC:-$pandoc_folder}"; fi
  if [ -z "${ATELIER_DIRECTORY:-}" ] || [ ! -x "$rstudio_tools/quarto" ] || command -v quarto >/dev/null; then return 0; fi
  # Most jobs do not need it, so they must also start on a full disk.
  { [ -d "$ATELIER_DIRECTORY/bin" ] || mkdir -p -- "$ATELIER_DIRECTORY/bin"; } 2>/dev/null || return 0
  ln -sf -- "$rstudio_tools/quarto" "$ATELIER_DIRECTORY/bin/quarto" 2>/dev/null || return 0
  case ":$PATH:" in *":$ATELIER_DIRECTORY/bin:"*) ;; *) PATH=$ATELIER_DIRECTORY/bin:$PATH ;; esac
}
