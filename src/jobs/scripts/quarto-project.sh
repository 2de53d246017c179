# shellcheck shell=sh
# The caller includes prepare-r.sh.
# shellcheck disable=SC2034,SC2154

# Sets `project` to the Quarto project around the file $1, if there is one. Quarto would take a job's notebook or Markdown
# for another page of it, unless its name begins with `page_prefix`.
find_quarto_project() {
  project=$(cd -- "${1%/*}/" 2>/dev/null && { find_above _quarto.yml || find_above _quarto.yaml; } && printf %s "$at") || :
  page_prefix=${project:+_}
}
