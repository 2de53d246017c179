# shellcheck shell=sh
# Finds the environments that tools keep outside a project's folder. It follows their rules for names, because asking a tool
# takes a second. The caller sets `home` and defines is_own_environment.
# shellcheck disable=SC2154

# Sets `environment` to the one that a tool has created for the project in the folder $1. Fails if there is none.
find_managed_environment() {
  if [ -f "$1/Pipfile" ] && find_pipenv_environment "$1"; then return 0; fi
  [ -f "$1/pyproject.toml" ] || return 1
  if find_uv_environment "$1" || find_pdm_environment "$1"; then return 0; fi
  project_id=
  find_poetry_environment "$1" || find_hatch_environment "$1"
}

find_uv_environment() {
  case "${UV_PROJECT_ENVIRONMENT:-}" in
    '') return 1 ;;
    /*) set -- "$1" "$UV_PROJECT_ENVIRONMENT" ;;
    *) set -- "$1" "$1/$UV_PROJECT_ENVIRONMENT" ;;
  esac
  [ -f "$1/uv.lock" ] && is_own_environment "$2"
}

find_pdm_environment() {
  read_line "$1/.pdm-python"
  case "$line" in /*/bin/python*) is_own_environment "${line%/bin/*}" ;; *) return 1 ;; esac
}

# shellcheck disable=SC3013 # dash, bash and BusyBox have -ef.
find_pipenv_environment() {
  expand_home "${WORKON_HOME:-${XDG_DATA_HOME:-$home/.local/share}/virtualenvs}"
  for place in "$value"/*; do
    read_line "$place/.project"
    if [ "$line" -ef "$1" ] && is_own_environment "$place"; then return 0; fi
  done
  return 1
}

find_poetry_environment() {
  settings=${POETRY_CONFIG_DIR:-${XDG_CONFIG_HOME:-$home/.config}/pypoetry}/config.toml
  read_setting '' cache-dir "$settings" "$1/poetry.toml"
  place=${POETRY_CACHE_DIR:-${value:-${XDG_CACHE_HOME:-$home/.cache}/pypoetry}}
  read_setting virtualenvs path "$settings" "$1/poetry.toml"
  expand_home "${POETRY_VIRTUALENVS_PATH:-${value:-$place/virtualenvs}}"
  set -- "$1" "$value"
  [ -d "$2" ] && find_project_id "$1" || return 1
  for place in "$2"/*-"$project_id"-py*; do
    # `poetry env use` notes which of several versions counts.
    value=${place##*/}
    read_setting "${value%-py*}" minor "$2/envs.toml"
    if [ "${value:-${place##*-py}}" = "${place##*-py}" ] && is_own_environment "$place"; then return 0; fi
  done
  return 1
}

# Hatch names the default environment after the project, like the folder two levels above it.
find_hatch_environment() {
  settings=${HATCH_CONFIG:-${XDG_CONFIG_HOME:-$home/.config}/hatch/config.toml}
  read_setting dirs data "$settings"
  place=${HATCH_DATA_DIR:-${value:-${XDG_DATA_HOME:-$home/.local/share}/hatch}}
  read_setting dirs.env virtual "$settings"
  expand_home "${value:-$place/env/virtual}"
  set -- "$1" "$value"
  [ -d "$2" ] && find_project_id "$1" || return 1
  for place in "$2"/*; do
    if is_own_environment "$place/$project_id/${place##*/}"; then return 0; fi
  done
  return 1
}

# Sets `project_id` as Poetry and Hatch do: to the first six bytes of the SHA-256 of the real path of $1, in base64url.
find_project_id() {
  if [ -n "$project_id" ]; then return 0; fi
  digest=$(cd -P -- "$1" && printf %s "$PWD" | sha256sum) || return 1
  number=$((0x${digest%"${digest#????????????}"}))
  # Without further programs, because each takes a millisecond of a kernel's start.
  for bits in 42 36 30 24 18 12 6 0; do
    set -- A B C D E F G H I J K L M N O P Q R S T U V W X Y Z a b c d e f g h i j k l m n o p q r s t u v w x y z 0 1 2 3 4 5 6 7 8 9 - _
    shift $((number >> bits & 63))
    project_id=$project_id$1
  done
}

# Sets `line` to the first line of the file $1, or to an empty text.
read_line() {
  line=
  if [ -f "$1" ] && [ -r "$1" ]; then IFS= read -r line <"$1" || :; fi
}

# Sets `value` to the text of the key $2 in the table $1 of these TOML files, as the tools write them. The last file wins.
read_setting() {
  table=$1 key=$2 value=
  shift 2
  for file; do
    if [ ! -f "$file" ] || [ ! -r "$file" ]; then continue; fi
    section='[]'
    while IFS=' =' read -r word line || [ -n "$word" ]; do
      case "$word" in \[*) section=$word ;; esac
      if [ "$section$word" = "[$table]$key" ]; then
        value=${line#[\"\']}
        value=${value%%[\"\']*}
      fi
    done <"$file"
  done
}

# Sets `value` to the path $1, with the home directory for a leading `~`.
expand_home() {
  case "$1" in \~/*) value=$home${1#?} ;; *) value=$1 ;; esac
}
