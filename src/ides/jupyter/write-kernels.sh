# shellcheck shell=sh
# The kernels of a Jupyter session. kernels.ts gives the values.
# shellcheck disable=SC2154
. "$ATELIER_RUNTIME/ides/jupyter/image-kernels.sh"

# Sets `version` to that of the session's program $1 as in ` 3.11`, or to an empty text. Notebooks store the label of their
# kernel, so a third number would change them after each update.
find_used_version() {
  version=
  case "$used" in *"Using $1 "[0-9]*) version=${used#*"Using $1"} ;; *) return 0 ;; esac
  version=${version%%" at "*}
  case "$version" in *[!\ 0-9a-z.+]*) version= ;; *.*.*) version=${version%.*} ;; esac
}

# Writes the default kernels, which use the environment of each notebook, and starts to list those of all environments.
# Without any environment, the default for Python is Jupyter's own.
write_kernels() {
  offer_program kernel ides/jupyter/kernel.sh
  offer_program list-kernels ides/jupyter/list-kernels.sh
  export ATELIER_KERNELS="$jupyter_build/environments"
  if [ -n "$environment$GIVEN_PYTHON" ]; then
    find_used_version Python
    # The label is part of a JSON text, so it contains no name that the script has found.
    case "$environment" in "$ATELIER_DIRECTORY"/*) origin=' (temporary)' ;; *) origin=$GIVEN_PYTHON_ORIGIN ;; esac
    printf '%s\n' "Python$version$origin" >"$share/kernels/python3/label"
    printf %s "${GIVEN_BEFORE_LABEL}Python$version$origin$GIVEN_AFTER_PYTHON_LABEL" >"$share/kernels/python3/kernel.json"
  fi
  offer_image_kernels
  find_used_version R
  # Replaces the command of an installed kernel only. An R from conda has its kernel in its own environment.
  program=${GIVEN_R:-$r_program}
  for place in /usr/local/share/jupyter /usr/share/jupyter "${program%/bin/R}/share/jupyter" "$image_share"; do
    if [ -d "$place/kernels/ir" ] && [ ! -e "$home/.local/share/jupyter/kernels/ir" ]; then
      printf %s "${GIVEN_BEFORE_LABEL}R$version$GIVEN_AFTER_R_LABEL" >"$share/kernels/ir/kernel.json"
    fi
  done
  export JUPYTER_PATH="$share${JUPYTER_PATH:+:$JUPYTER_PATH}"
  (/bin/sh "$ATELIER_DIRECTORY/list-kernels" >/dev/null 2>&1 </dev/null &)
}
