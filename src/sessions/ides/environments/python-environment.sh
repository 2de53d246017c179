# shellcheck shell=sh
# Chooses and enters the Python environment of a session, kernel or job. Code of users runs in an environment of theirs: the
# one they chose, that of their project, or a personal one that Atelier creates in their home.
#
# The caller sets `home` and defines `tell`, which shows a message. environment-values.ts describes the given values.
# shellcheck disable=SC2154
. ./find-environment.sh
. ./personal-environment.sh

# Returns whether to search for an environment, because the user has chosen no Python.
must_find_environment() { [ -z "$GIVEN_PYTHON" ] && [ -n "$GIVEN_JUPYTER_BUILD" ]; }

# Makes the programs of `environment` the first in PATH. Environments of conda also need activate_conda.
enter_environment() {
  if [ -d "$environment/conda-meta" ]; then
    unset VIRTUAL_ENV
  elif [ -f "$environment/pyvenv.cfg" ]; then
    export VIRTUAL_ENV="$environment"
  else
    # A Python of pyenv. uv then uses the first one in PATH.
    unset VIRTUAL_ENV CONDA_PREFIX
    export UV_SYSTEM_PYTHON=1
  fi
  unset PYTHONHOME
  PATH=${PATH:-/usr/local/bin:/usr/bin:/bin}
  if [ -n "${ATELIER_DIRECTORY:-}" ]; then
    add_uv
    add_jupyter_commands
    if [ ! -e "$environment/bin/pip" ] || [ "${1:-}" = incomplete ]; then lend_pip; fi
  fi
  export PATH="$environment/bin:$PATH"
}

add_uv() {
  bin=$ATELIER_DIRECTORY/bin
  if [ ! -d "$bin" ]; then mkdir -p -- "$bin"; fi
  uv=$(command -v uv) || uv=$jupyter_build/venv/bin/uv
  if [ -x "$uv" ] && [ ! -e "$bin/uv" ]; then
    ln -sf -- "$uv" "$ATELIER_DIRECTORY/uv"
    printf %s "$GIVEN_UV" >"$bin/uv"
    chmod 700 "$bin/uv"
  fi
  case ":$PATH:" in *":$bin:"*) ;; *) PATH=$bin:$PATH ;; esac
}

add_jupyter_commands() {
  bin=$ATELIER_DIRECTORY/bin
  if [ -x "$jupyter_build/venv/bin/jupyter-nbconvert" ] && [ ! -e "$bin/jupyter" ]; then
    printf '%s\n' "$jupyter_build/venv/bin" >"$bin/.jupyter"
    for name in jupyter jupyter-nbconvert; do printf %s "$GIVEN_JUPYTER_COMMAND" >"$bin/$name"; done
    chmod 700 "$bin/jupyter" "$bin/jupyter-nbconvert"
  fi
}

# Makes `pip` and `python -m pip` work without changing the environment. uv and pixi create environments without pip.
lend_pip() {
  bin=$ATELIER_DIRECTORY/pip
  if [ ! -x "$bin/pip3" ]; then
    mkdir -p -- "$bin"
    ln -sfn -- "$jupyter_build/environments" "$bin/.templates"
    printf %s "$GIVEN_LENT_PIP" >"$bin/pip.py"
    # shellcheck disable=SC2016 # For the commands.
    for name in pip pip3; do printf '#!/bin/sh\nexec python3 "${0%%/*}/pip.py" "$@"\n' >"$bin/$name"; done
    chmod 700 "$bin/pip" "$bin/pip3"
  fi
  PATH=$bin:$PATH
  case ":${PYTHONPATH:-}:" in *":$bin:"*) ;; *) export PYTHONPATH="$bin${PYTHONPATH:+:$PYTHONPATH}" ;; esac
}

# Activates the conda environment of the chosen R, and `environment` if it is one of conda.
activate_conda() {
  set -- "$GIVEN_R_ENVIRONMENT" "$environment"
  if [ ! -d "$1/conda-meta" ] && [ ! -d "$2/conda-meta" ]; then return 0; fi
  if command -v bash >/dev/null; then
    eval "$(bash -c "$GIVEN_ACTIVATE_CONDA" activate "$@" </dev/null)"
  else
    tell "The conda environment is not activated, because this server has no bash."
  fi
}
