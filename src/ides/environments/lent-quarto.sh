# shellcheck shell=sh
# shellcheck disable=SC2154
# Lends the Quarto of RStudio's build to a user who has none.
add_quarto() {
  if [ -z "${ATELIER_DIRECTORY:-}" ] || [ ! -x "$rstudio_build/env/bin/quarto" ] || command -v quarto >/dev/null; then return 0; fi
  # Most jobs do not need it, so they must also start on a full disk.
  { [ -d "$ATELIER_DIRECTORY/bin" ] || mkdir -p -- "$ATELIER_DIRECTORY/bin"; } 2>/dev/null || return 0
  ln -sf -- "$rstudio_build/env/bin/quarto" "$ATELIER_DIRECTORY/bin/quarto" 2>/dev/null || return 0
  case ":$PATH:" in *":$ATELIER_DIRECTORY/bin:"*) ;; *) PATH=$ATELIER_DIRECTORY/bin:$PATH ;; esac
}
