# shellcheck shell=sh
# The part of report-job.sh for Quarto. `stem` is the path of `document` without its ending.
# shellcheck disable=SC2154
. "$ATELIER_RUNTIME/jobs/scripts/quarto-python.sh"

# Renders the document with the parameters in the arguments, and keeps a copy of each format as the job's report.
render_quarto() {
  # Quarto starts R in the folder of its project, whose own .Rprofile must not be replaced.
  folder=$PWD parameter_count=$#
  cd -- "${project:-$folder}" && prepare_r
  take_turn "${project:-$stem}"
  engine=$(print_engine 8<&-)
  check_document
  if [ $# = 0 ]; then :
  elif [ "$engine" = knitr ] && command -v Rscript >/dev/null; then
    run Rscript "$ATELIER_RUNTIME/jobs/scripts/render-report.R" "$document" "$scratch/params.yml" "$@" 8<&-
    set -- --execute-params "$scratch/params.yml"
  elif [ "$engine" = jupyter ] && has_cells python && command -v python3 >/dev/null; then
    python3 -I "$ATELIER_RUNTIME/jobs/scripts/parameters.py" report "$document" "$@" >"$scratch/params.yml"
    set -- --execute-params "$scratch/params.yml"
  else
    for parameter; do
      shift
      set -- "$@" -P "${parameter%%=*}:${parameter#*=}"
    done
  fi
  cd -- "$folder" || return
  if [ -z "$project" ]; then set -- "$@" --metadata embed-resources:true; fi
  # knitr's cache ignores changed parameters and data, so each job has an empty one. The user's cache needs its figures back.
  if [ -d "${stem}_cache" ] && [ -d "${stem}_files" ]; then cp -Rp -- "${stem}_files" "$scratch/new" && mv -- "$scratch/new" "$scratch/figures"; fi
  # This option would make Quarto run any other document with knitr too.
  if [ "$engine" = knitr ]; then set -- "$@" --metadata "knitr:{opts_chunk: {cache.path: '$scratch/cache/'}}"; fi
  : >"$scratch/began"
  run quarto render "$document" --no-cache --log "$scratch/log" "$@" 8<&- || {
    status=$?
    # Without any kernel for Python, Quarto names no engine either.
    if [ "$engine" != knitr ] && has_cells python; then explain_missing_packages "${parameter_count#0}"; fi
    exit "$status"
  }
  keep_reports
  if [ "$parameter_count" != 0 ] && [ -n "$project" ] && [ -n "$(find "$project/_freeze" -type f -newer "$scratch/began" 2>/dev/null)" ]; then
    warn "Quarto has frozen the results of this job's parameters, so the project now shows them. To restore the defaults, run: quarto render $(quoted "$document")"
  fi
}

# Refuses a changed document. A hidden copy would not do, because projects, links and listings know a document by its name.
check_document() {
  require_file "$document"
  require_untouched "$document"
  if has_changed "$document"; then
    diff -u -L submitted -L current -- "$text" "$document" >&2 2>/dev/null || :
    refuse_changed "$document" 'Quarto can only render the file itself'
  fi
  exec 9<&-
  text=$document
}

# Prints the engine that Quarto chooses for the document, such as knitr or jupyter.
print_engine() {
  (become quarto inspect "$document") 2>/dev/null | sed -n '/^  "engines": \[/{n;s/[ ",]//gp;}'
}

restore_figures() {
  if [ -d "$scratch/figures" ]; then cp -Rp -- "$scratch/figures/." "${stem}_files"; fi
}

# Copies what Quarto has created to <name>.<job id>.<ending>. Its log names only the first format.
keep_reports() {
  first=$(sed -n 's/^Output created: //p' "$scratch/log" | tail -n 1)
  if [ -z "$first" ]; then return 0; fi
  case "$first" in /*) ;; *) first=${document%/*}/$first ;; esac
  set --
  for output in "${first%.*}".*; do
    ending=${output#"${first%.*}".}
    if [ "$output" != "$first" ]; then
      case "$ending" in html | pdf | docx | pptx | odt | rtf | epub | md) ;; *) continue ;; esac
      [ -n "$(find "$output" -newer "$scratch/began")" ] || continue
    fi
    name_report "$ending"
    begin_report
    if [ -z "$project" ] || [ "$ending" != html ]; then
      cat -- "$output" >"$report"
    elif ! embed_resources "$output" "$report"; then
      warn "The report lacks its pictures and styles. The complete page is $output."
      cat -- "$output" >"$report"
    fi
    say "The report is $report"
    set -- "$@" "$report"
  done
  after_results "$@"
}

# Writes the page $1 of a project to $2, with its local pictures, styles and scripts inside. On standard output, Quarto would
# cut long lines.
embed_resources() (
  fence='``````````````````'
  # shellcheck disable=SC2016 # For pandoc.
  echo '$body$' >"$scratch/page.html"
  cd -- "${1%/*}" || exit
  {
    echo "$fence{=html}"
    sed -E 's#<(script|link|img|iframe|video|source|embed)( [^>]*(src|href)="(https?:)?//)#<\1 data-external="1"\2#g' "$1"
    printf '\n%s\n' "$fence"
  } | quarto pandoc --quiet --from markdown --to html --preserve-tabs --embed-resources --template "$scratch/page.html" --output "$2"
)
