# shellcheck shell=sh
# Prints a line for each Python and R that the current account can run, which language-version.ts reads.
. ./load-module.sh
. ./python/find-environment.sh
. ./python/known-environments.sh
. ./remembered-environments.sh
. ./r/project-r.sh
home=$HOME
# Atelier's image has its IDEs in another folder than the nodes.
if [ -z "${ATELIER_KIT:-}" ]; then rstudio_build=$GIVEN_RSTUDIO_BUILD; fi

# How many seconds a program may take to print its version, and a search through the home directory.
patience=10
search_seconds=5

tell() {
  case "$2$3$4" in *[[:cntrl:]]*) return 0 ;; esac
  printf 'atelier-version\t%s\t%s\t%s\t%s\t%s\n' "$1" "$2" "$3" "$4" "$5"
}

ask_python() {
  if [ ! -x "$3" ] || [ -d "$3" ]; then return 0; fi
  reported=$(timeout "$patience" "$3" -c "$GIVEN_DESCRIBE_PYTHON" 2>/dev/null </dev/null) || return 0
  case "$1 $reported" in
    venv*0 | conda*0)
      short=${reported%%	*}
      if [ -d "$jupyter_build/environments/python${short%.*}" ]; then reported=${reported%0}1; fi
      ;;
  esac
  tell python "$1" "$2" "$3" "$reported"
}

ask_r() {
  if [ ! -x "$3" ] || [ -d "$3" ]; then return 0; fi
  reported=$(timeout "$patience" "$3" --version 2>/dev/null </dev/null | sed -n 's/^R version \([0-9.]*\).*/\1/p')
  home=$(timeout "$patience" "$3" RHOME 2>/dev/null </dev/null) || return 0
  linking=static
  if [ -e "$home/lib/libR.so" ]; then linking=shared; fi
  tell r "$1" "$2" "$3" "$(printf '%s\t%s\t1\t%s' "$reported" "$home" "$linking")"
}

found_in_path() {
  saved=$IFS
  IFS=:
  for folder in $PATH; do
    IFS=$saved
    case "$folder" in /*) "$2" path "$folder" "$folder/$1" ;; esac
    for program in "$folder/$1".[0-9] "$folder/$1".[0-9][0-9]; do "$2" path "$folder" "$program"; done
  done
  IFS=$saved
}

ask_place() {
  source=other
  if [ -f "$2/pyvenv.cfg" ]; then source=venv; elif [ -d "$2/conda-meta" ]; then source=conda; fi
  name=$2
  if [ "$source" != other ]; then name=${2##*/}; fi
  if [ "$source" != other ] && [ "$1" = python ]; then note_environment "$2"; fi
  program=$2
  if [ -d "$2" ]; then
    if [ "$1" = python ]; then program=$2/bin/python3; else program=$2/bin/R; fi
  fi
  "ask_$1" "$source" "$name" "$program"
}

ask_module() {
  (
    load_module "$2" || exit 0
    if [ "$1" = python ]; then program=$(command -v python3); else program=$(command -v R); fi
    "ask_$1" module "$2" "$program"
  )
}

read_environment() {
  describe_environment "$1"
  if [ -x "$1/bin/python3" ]; then
    note_environment "$1"
    kernel=0
    if has_kernel "$1"; then kernel=1; fi
    tell python "$source" "$name" "$1/bin/python3" "$(printf '%s\t%s\t%s' "$version" "$1" "$kernel")"
  fi
  if [ -x "$1/bin/R" ]; then
    version_in_records "$1" r-base
    tell r "$source" "$name" "$1/bin/R" "$(printf '%s\t%s\t1' "$version" "$1/lib/R")"
  fi
}

# Prints that the folder $2 gets the version of the language $1 with the prefix $3, or the first one in PATH if $3 is empty.
tell_automatic() {
  case "$2$3" in *[[:cntrl:]]*) return 0 ;; esac
  printf 'atelier-automatic\t%s\t%s\t%s\n' "$1" "$2" "$3"
}

# Finds the environments and projects in the home directory, and the known environments elsewhere. It skips the builds of
# RStudio, whose real paths do not survive updates.
found=$(
  exec 2>/dev/null
  timeout "$search_seconds" find "$HOME" -maxdepth 5 \
    '(' -name node_modules -o -name site-packages -o -name pkgs -o -name .cache -o -name .git -o -name '.rstudio-??????' \
    -o -name '*.before-rebuild' -o -name '.atelier-rebuild-*' ')' -prune \
    -o '(' -name pyvenv.cfg -o -name conda-meta -o -name pyproject.toml -o -name Pipfile -o -name renv.lock ')' -print
  known_environments | sed 's,$,/pyvenv.cfg,'
)
places=$(printf '%s\n' "$found" | sed -nE 's,/(pyvenv[.]cfg|conda-meta)$,,p')
projects=$(
  printf '%s\n' "$found" "$places" | sed -nE 's,/(pyproject[.]toml|Pipfile|[.]venv|[.]pixi/envs/default)$,,p' | sort -u |
    while IFS= read -r folder; do
      if find_project_environment "$folder" && [ "$at" = "$folder" ]; then tell_automatic python "$folder" "$environment"; fi
    done
)
printf '%s\n' "$projects"
# It reads their descriptions, because starting each Python would take too long.
{
  printf '%s\n' "$places"
  printf '%s\n' "$projects" | cut -f 4
} | sort -u | sed '/^$/d' | while IFS= read -r place; do read_environment "$place"; done

find_environment "$home"
tell_automatic python '~' "$environment"
find_environment /
tell_automatic python / "$environment"
{
  echo /
  printf '%s\n' "$found" | sed -n 's,/renv[.]lock$,,p'
  remembered_r | cut -f 1
} | sort -u | sed '/^$/d' | while IFS= read -r folder; do
  (
    tell() { :; }
    find_project_r "$folder" || [ "$folder" = / ] || exit 0
    find_r_program
    case "$project_r" in module:*) prefix=$project_r ;; *) prefix=${r_program:+$("$r_program" RHOME)} ;; esac
    tell_automatic r "$folder" "$prefix"
  ) </dev/null 2>/dev/null
done
# The first session or job creates the personal environment.
find_personal_environment
if [ -n "${template:-}" ] && has_template && ! has_python; then
  describe_environment "$template"
  tell python personal "${template##*/}" "$environment/bin/python3" "$(printf '%s\t%s\t1' "$version" "$environment")"
fi
remembered_lines | while IFS= read -r line; do printf 'atelier-folder\t%s\n' "$line"; done

found_in_path python3 ask_python
for folder in "$GIVEN_OPT"/python/*; do ask_python opt "$folder" "$folder/bin/python3"; done
for folder in "${PYENV_ROOT:-$HOME/.pyenv}"/versions/*; do
  ask_python pyenv "${folder##*/}" "$folder/bin/python3"
done
eval "set -- $GIVEN_PYTHON_PLACES"
for place; do ask_place python "$place"; done
eval "set -- $GIVEN_PYTHON_MODULES"
for name; do ask_module python "$name"; done

found_in_path R ask_r
for folder in "$GIVEN_OPT"/R/*; do ask_r opt "$folder" "$folder/bin/R"; done
eval "set -- $GIVEN_R_PLACES"
for place; do ask_place r "$place"; done
eval "set -- $GIVEN_R_MODULES"
for name; do ask_module r "$name"; done

# Finds the Rs of RStudio's build and its library for newer ones, and notes whether RStudio Server is at its standard place.
if [ -n "$rstudio_build" ]; then
  for folder in "$rstudio_build"/r "$rstudio_build"/r-*; do ask_r other 'installed with RStudio' "$folder/bin/R"; done
  for library in "$rstudio_build"/env/lib/libatelier-r-*; do printf '%s\n' "${library##*/}"; done
  program=$(readlink -- "$rstudio_build/default-r")
  case "$program" in /*) ask_r other "${program%/*}" "$program" ;; esac
  if [ -x /usr/lib/rstudio-server/bin/rserver ]; then printf 'atelier-rserver\t%s\n' "$(cat /usr/lib/rstudio-server/VERSION 2>/dev/null)"; fi
fi
exit 0
