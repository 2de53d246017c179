# shellcheck shell=sh
# Says how to add the packages that Quarto needs in the job's Python environment.
# shellcheck disable=SC2154

# Prints the command that adds the packages in the arguments so that the environment's own tool keeps them.
print_add_command() {
  if [ -z "$environment" ] || [ "$(command -v python3)" != "$environment/bin/python3" ]; then
    printf %s "$(quoted "$(command -v python3)") -m pip install $*"
  elif [ "$environment" != "${environment%/.pixi/envs/default}" ]; then
    printf %s "pixi add --manifest-path $(quoted "${environment%/.pixi/envs/default}") $*"
  elif [ -d "$environment/conda-meta" ]; then
    printf %s "conda install --prefix $(quoted "$environment") $*"
  elif find_above uv.lock && { [ "$at/.venv" = "$environment" ] || [ -n "${UV_PROJECT_ENVIRONMENT:-}" ]; }; then
    printf %s "uv add --project $(quoted "$at") --dev $*"
  elif find_above poetry.lock; then
    printf %s "cd $(quoted "$at") && poetry add --group dev $*"
  elif [ -x "$environment/bin/pip" ]; then
    printf %s "$(quoted "$environment/bin/python3") -m pip install $*"
  else
    printf %s "uv pip install --python $(quoted "$environment") $*"
  fi
}

# Explains a failure of a document with Python if the environment lacks packages. Only parameters need papermill.
explain_missing_packages() {
  [ -z "${QUARTO_PYTHON:-}" ] || return 0
  modules="ipykernel nbclient yaml${1:+ papermill}"
  # shellcheck disable=SC2086 # Several words.
  missing=$(python3 -c 'import sys; del sys.path[0]; from importlib.util import find_spec; print(*(name for name in sys.argv[1:] if not find_spec(name)))' $modules 2>/dev/null) || return 0
  command=$(print_add_command ipykernel nbclient pyyaml papermill)
  # A personal environment has ipykernel from its template, but not its kernel spec.
  if [ "${environment%/*}" = "$home/.virtualenvs" ] && [ ! -d "$environment/share/jupyter/kernels/python3" ]; then
    command="$command && $(quoted "$environment/bin/python3") -m ipykernel install --sys-prefix"
  elif [ -z "$missing" ]; then
    return 0
  fi
  say "Quarto needs packages that this Python lacks. Run this once in a terminal: $command"
}
