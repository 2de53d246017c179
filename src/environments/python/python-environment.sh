# shellcheck shell=sh
# Chooses and enters the Python environment of a session, kernel or job. Code of users runs in an environment of theirs: the
# one they chose, that of their project, or a personal one that Atelier creates in their home.
#
# The caller sets `home` and defines `tell`, which shows a message. environment-values.ts describes the given values.
# shellcheck disable=SC2154
. "$ATELIER_RUNTIME/environments/python/find-environment.sh"
. "$ATELIER_RUNTIME/environments/conda/leave-conda.sh"
. "$ATELIER_RUNTIME/environments/python/group-packages.sh"
. "$ATELIER_RUNTIME/environments/python/lost-python.sh"
. "$ATELIER_RUNTIME/environments/python/personal-environment.sh"
. "$ATELIER_RUNTIME/environments/r/project-r.sh"

# Returns whether to search for an environment, because the user has chosen no Python.
must_find_environment() { [ -z "$GIVEN_PYTHON" ] && [ -n "$GIVEN_JUPYTER_BUILD" ]; }

# Says if the search has left out the environment of a shared folder.
report_untrusted() {
  [ -n "$untrusted" ] || return 0
  ask_for_trust "$untrusted"
  real=$untrusted
  find_trust_mark
  tell "The environment of $untrusted is not used, because other accounts can change it. To trust that folder, add its path${trust_mark:+, followed by \"$trust_mark\",} as a line to ~/$trusted_folders."
}

# Makes the programs of `environment` the first in PATH. Environments of conda also need activate_conda. $1 is `incomplete`
# for a personal environment without its packages, and `again` if the session has entered an environment before.
#
# Only users set VIRTUAL_ENV. Poetry, Pipenv and PDM use that environment for any project, and remove packages from it.
enter_environment() {
  if [ "${VIRTUAL_ENV:-}" != "$environment" ]; then unset VIRTUAL_ENV; fi
  unset PYTHONHOME
  PATH=${PATH:-/usr/local/bin:/usr/bin:/bin}
  keep_personal_commands
  if [ -n "${ATELIER_PACKAGES:-}" ]; then add_group_packages; fi
  lent_pip=
  if [ -n "${ATELIER_DIRECTORY:-}" ]; then
    if [ "${1:-}" != again ]; then
      add_uv
      add_jupyter_commands
    fi
    if [ ! -x "$environment/bin/pip" ] || [ "${1:-}" = incomplete ]; then lend_pip; fi
  fi
  # With /usr/bin in front, an image would lose its programs in /usr/local/bin.
  if is_image_python "$environment" && [ "$(command -v python3)" = "$environment/bin/python3" ]; then :; else PATH=$environment/bin:$PATH; fi
  export PATH
}

# Keeps the commands of the personal environment behind those of another one, because `pip install poetry` puts it there.
keep_personal_commands() {
  for template in "$jupyter_build"/environments/python3*; do bin=$home/.virtualenvs/${template##*/}/bin; done
  if [ -n "${ATELIER_SITE_PYTHON:-}" ] || [ ! -d "$bin" ]; then return 0; fi
  case ":$environment/bin:$PATH:" in *":$bin:"*) ;; *) PATH=$bin:$PATH ;; esac
}

# Lends uv to a user who has none. A mirrored build has the real program in `commands`.
add_uv() {
  bin=$ATELIER_DIRECTORY/bin
  if [ ! -d "$bin" ]; then mkdir -p -- "$bin"; fi
  for uv in "$jupyter_build/venv/commands/uv" "$jupyter_build/venv/bin/uv"; do
    if [ -x "$uv" ] && [ ! -e "$bin/uv" ] && ! command -v uv >/dev/null; then ln -sf -- "$uv" "$bin/uv"; fi
  done
  case ":$PATH:" in *":$bin:"*) ;; *) PATH=$bin:$PATH ;; esac
}

add_jupyter_commands() {
  bin=$ATELIER_DIRECTORY/bin
  if [ -x "$jupyter_build/venv/bin/jupyter-nbconvert" ] && [ ! -e "$bin/jupyter" ]; then
    printf '%s\n' "$jupyter_build/venv/bin" >"$bin/.jupyter"
    for name in jupyter jupyter-nbconvert; do cat "$ATELIER_RUNTIME/environments/python/jupyter-command.sh" >"$bin/$name"; done
    chmod 700 "$bin/jupyter" "$bin/jupyter-nbconvert"
  fi
}

# Makes the command `pip` work without changing the environment. uv and pixi create environments without pip, and
# a home that is mounted with noexec runs no commands.
lend_pip() {
  bin=$ATELIER_DIRECTORY/pip
  if [ ! -x "$bin/pip3" ]; then
    mkdir -p -- "$bin"
    ln -sfn -- "$jupyter_build/environments" "$bin/.templates"
    cat "$ATELIER_RUNTIME/environments/python/lent-pip.py" >"$bin/pip.py"
    # shellcheck disable=SC2016 # For the commands.
    for name in pip pip3; do printf '#!/bin/sh\nexec python3 "${0%%/*}/pip.py" "$@"\n' >"$bin/$name"; done
    chmod 700 "$bin/pip" "$bin/pip3"
  fi
  PATH=$bin:$PATH
  lent_pip=$bin
}

# Makes `python -m pip` work with a lent pip, which `%pip` runs. Terminals do without it, because all Pythons read PYTHONPATH.
lend_pip_module() {
  if [ -z "${lent_pip:-}" ]; then return 0; fi
  case ":${PYTHONPATH:-}:" in *":$lent_pip:"*) ;; *) export PYTHONPATH="$lent_pip${PYTHONPATH:+:$PYTHONPATH}" ;; esac
}

# Activates the conda environment of the chosen R, and `environment` if it is one of conda. $1 is `terminal` or empty.
activate_conda() {
  if [ -d "$r_environment/conda-meta" ] || [ -d "$environment/conda-meta" ]; then
    if command -v bash >/dev/null; then
      eval "$(bash "$ATELIER_RUNTIME/environments/conda/activate-conda.sh" "$r_environment" "$environment" </dev/null)"
    else
      tell "The conda environment is not activated, because this server has no bash."
    fi
  fi
  leave_other_conda "$environment" "${1:-}"
}
