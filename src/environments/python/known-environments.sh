# shellcheck shell=sh
# Lists and describes the Python environments of an account without a search through its home directory, which may be on a
# slow file server. The caller sets `home` and `jupyter_build`.
# shellcheck disable=SC2154,SC2034
. "$ATELIER_RUNTIME/environments/trust.sh"

# Prints the environments in the standard places, and those that conda or Atelier have noted.
known_environments() {
  {
    printf '%s\n' "$home"/.venv "$home"/.virtualenvs/* \
      "$home"/.conda/envs/* "$home"/.cache/pypoetry/virtualenvs/* "$home"/.local/share/virtualenvs/*
    for place in "$home"/*; do
      # A link may lead to a shared folder, whose notebooks could name this environment as their kernel.
      if [ ! -L "$place" ] || may_run "$place"; then printf '%s\n' "$place"/.venv "$place"/venv "$place"/.pixi/envs/*; fi
    done
    cat -- "$home/.conda/environments.txt" "$home/.local/state/atelier/environments" 2>/dev/null || :
  } | sort -u | while IFS= read -r place; do
    case "$place" in *.before-rebuild) continue ;; esac
    if [ -f "$place/pyvenv.cfg" ] || [ -d "$place/conda-meta" ]; then printf '%s\n' "$place"; fi
  done
}

# Adds the environment $1 to the known ones, if the home directory is writable.
note_environment() {
  # The personal environment of an image works only there.
  case "$1" in "${ATELIER_IMAGE_LIBRARIES:-/nonexistent}"/*) return 0 ;; esac
  set -- "$1" "$home/.local/state/atelier/environments"
  if grep -qsxF -e "$1" -- "$2"; then return 0; fi
  { mkdir -p -- "${2%/*}" && printf '%s\n' "$1" >>"$2"; } 2>/dev/null || :
}

# Sets `version` to that of the package $2 in the conda environment $1.
version_in_records() {
  for record in "$1"/conda-meta/"$2"-[0-9]*.json; do version=${record##*/"$2"-}; done
  version=${version%%-*}
}

# Sets `source`, `name` and the `version` of Python for the environment $1.
describe_environment() {
  name=${1##*/}
  project=${1%/*}
  source=conda
  if [ -f "$1/pyvenv.cfg" ]; then
    source=venv
    version=$(sed -nE '/^version(_info)? *= *([0-9]+[.][0-9]+([.][0-9]+)?).*/{s//\2/p;q;}' "$1/pyvenv.cfg")
  else
    version_in_records "$1" python
  fi
  case "$1" in
    "$home"/.virtualenvs/python3*) source=personal ;;
    "$home"/.venv) ;;
    */.venv | */venv) name=${project##*/} ;;
    */.pixi/envs/*)
      source=pixi
      project=${1%/.pixi/*}
      if [ "$name" = default ]; then name=${project##*/}; else name=${project##*/}/$name; fi
      ;;
  esac
}

# Returns whether the environment $1 has ipykernel, or the same Python as a template, which then lends its ipykernel.
has_kernel() {
  for library in "$1"/lib/python3*; do
    if [ -d "$library/site-packages/ipykernel" ] || [ -d "$jupyter_build/environments/${library##*/}" ]; then return 0; fi
  done
  return 1
}

# Like has_kernel, but also finds an ipykernel that the environment inherits or that `pip install --user` has added. That takes
# longer. Python would import modules from the current folder, which may be untrusted.
can_run_kernel() { has_kernel "$1" || (cd / && "$1/bin/python3" -c 'import ipykernel' 2>/dev/null </dev/null); }

# Sets `kernel` to the name of the kernel for the environment $1. Notebooks store that name, so it must never change.
kernel_name() {
  kernel=$(printf %s "${1#"$home"/}" | cksum)
  kernel=atelier-${kernel%% *}
}

# Sets `environment` to that of the kernel which the notebook $1 names. Fails if that is none of the known environments.
find_named_environment() {
  set -- "$(grep -oE '[{, ]"name": *"atelier-[0-9]+"' -- "$1" 2>/dev/null | tail -n 1)"
  if [ -z "$1" ]; then return 1; fi
  environment=$(known_environments | while IFS= read -r place; do
    kernel_name "$place"
    case "$1" in *"\"$kernel\"") printf %s "$place" ;; esac
  done)
  [ -n "$environment" ]
}
