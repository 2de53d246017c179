# shellcheck shell=sh source-path=SCRIPTDIR/../environments
# Writes a kernel for each known environment into the session's folder, and removes the others. In its description,
# `metadata.atelier.prefix` is the path of the environment. kernels.ts gives the values.
. ../environments/known-environments.sh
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

known_environments | head -n 200 | {
  written=
  while IFS= read -r place; do
    case "$place" in *[[:cntrl:]]*) continue ;; esac
    if [ ! -x "$place/bin/python3" ]; then continue; fi
    kernel_name "$place"
    write_kernel "$place" "$kernels/$kernel"
    written="$written $kernel"
  done
  for folder in "$kernels"/atelier-*; do
    case "$written " in *" ${folder##*/} "*) ;; *) rm -rf -- "$folder" ;; esac
  done
}
