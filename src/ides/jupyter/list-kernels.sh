# shellcheck shell=sh
# Writes a kernel for each known environment into the session's folder, and removes the others. In its description,
# `metadata.atelier.prefix` is the path of the environment. kernels.ts gives the values.
. "$ATELIER_RUNTIME/environments/python/lost-python.sh"
# shellcheck source=/dev/null
. "$ATELIER_DIRECTORY/values"
home=$GIVEN_HOME
jupyter_build=${ATELIER_MIRRORED_BUILD:-${ATELIER_KIT:-${GIVEN_JUPYTER_BUILD:-/nonexistent}}}
kernels=$ATELIER_DIRECTORY/share/jupyter/kernels

json() { printf '"%s"' "$(printf %s "$1" | sed 's/["\\]/\\&/g')"; }

write_kernel() {
  describe_environment "$1"
  case "$source" in
    personal) name='your environment' ;;
    venv) case "$1" in "$home"/*) name=\~${1#"$home"} ;; *) name=$1 ;; esac ;;
    *) name="$source $name" ;;
  esac
  label="Python $version ($name)"
  if ! has_kernel "$1"; then label="$label, needs ipykernel"; fi
  known=
  if [ -f "$2/label" ]; then IFS= read -r known <"$2/label"; fi
  if [ "$known" = "$label" ]; then return 0; fi
  mkdir -p -- "$2"
  printf '{"argv":["/bin/sh",%s,"python",%s,"-f","{connection_file}"],"display_name":%s,"language":"python","metadata":{"debugger":true,"atelier":{"prefix":%s}}}' \
    "$(json "$ATELIER_DIRECTORY/kernel")" "$(json "$1")" "$(json "$label")" "$(json "$1")" >"$2/new.$$" &&
    mv -f -- "$2/new.$$" "$2/kernel.json" && printf '%s\n' "$label" >"$2/label"
}

# Adds the version of the environment $1 to `versions` if the default kernel runs it for the notebooks of a project.
note_project_version() {
  case "$1" in */.venv | */.pixi/envs/default | */virtualenvs/* | */hatch/env/*) ;; *) return 0 ;; esac
  case "$version" in *[!0-9.]*) return 0 ;; *.*.*) version=${version%.*} ;; esac
  case "$default $versions " in *" $version "*) ;; *) versions="${versions:+$versions or }$version" ;; esac
}

# The default kernel has one label for all folders, so that label also names the other Pythons that it may run.
write_default_kernel() {
  set -- "$kernels/python3"
  printf %s "$GIVEN_BEFORE_LABEL$default${versions:+, in some projects $versions}$GIVEN_AFTER_PYTHON_LABEL" >"$1/new.$$" &&
    mv -f -- "$1/new.$$" "$1/kernel.json" && printf '%s\n' "$versions" >"$1/versions"
}

default='' listed=''
if [ -f "$kernels/python3/label" ]; then IFS= read -r default <"$kernels/python3/label"; fi
if [ -f "$kernels/python3/versions" ]; then IFS= read -r listed <"$kernels/python3/versions"; fi

known_environments | {
  written='' versions=''
  while IFS= read -r place; do
    case "$place" in *[[:cntrl:]]*) continue ;; esac
    if [ ! -x "$place/bin/python3" ]; then continue; fi
    if is_in_container && may_run "$place" && (has_lost_python "$place"); then continue; fi
    kernel_name "$place"
    write_kernel "$place" "$kernels/$kernel"
    written="$written $kernel"
    if [ -n "$version" ]; then note_project_version "$place"; fi
  done
  if [ -n "$default" ] && [ "$versions" != "$listed" ]; then write_default_kernel; fi
  for folder in "$kernels"/atelier-*; do
    case "$written " in *" ${folder##*/} "*) ;; *) rm -rf -- "$folder" ;; esac
  done
}
