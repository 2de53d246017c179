# shellcheck shell=sh
# The rule by which a folder gets its Python environment. Sessions, kernels, jobs and schedules share it. The caller sets
# `home`.
# shellcheck disable=SC2154
. "$ATELIER_RUNTIME/environments/python/managed-environments.sh"
. "$ATELIER_RUNTIME/environments/trust.sh"

# Jupyter's build has a template of personal environments, and uv. Atelier's image names its own build, and
# container-python.sh mirrors that of the host.
jupyter_build=${ATELIER_MIRRORED_BUILD:-${ATELIER_KIT:-${GIVEN_JUPYTER_BUILD:-/nonexistent}}}
environment=
# The nearest environment of a project that the search has left out because it has no Python or another owner.
passed_over=
# The nearest project whose environment the search has left out because the user does not trust it.
untrusted=

# In an image, the link of an environment that was made elsewhere may lead to another version of Python (lost-python.sh).
has_python() {
  [ -x "$environment/bin/python" ] && { [ -z "${ATELIER_IN_CONTAINER:-}" ] || ! (has_lost_python "$environment"); }
}

# Sets `environment` to $1, and returns whether the project in `at` can use it. In a shared folder, it may be a trap.
is_own_environment() {
  environment=$1
  # A link may lead to a scratch disk that was purged.
  [ -e "$environment" ] || [ -L "$environment" ] || return 1
  # A job's user has asked to run the folder's code. So the user's own environment needs no trust there.
  if [ -n "${is_job:-}" ] && [ -z "${ATELIER_SHARED_UID:-}" ] && [ -O "$environment" ]; then :
  elif ! is_shared "$at"; then
    [ -O "$environment" ] || { passed_over=${passed_over:-$environment}; return 1; }
  elif ! is_trusted; then
    untrusted=${untrusted:-$real}
    return 1
  fi
  if has_python; then return 0; fi
  passed_over=${passed_over:-$environment}
  return 1
}

# Returns whether `template` exists and still has its Python, which an upgrade of the system may remove.
has_template() { [ -d "$template" ] && { [ -e "$template/bin/python" ] || [ ! -L "$template/bin/python" ]; }; }

# Sets `environment` to that of the project which contains the folder $1, and `at` to the folder of the project.
find_project_environment() {
  at=$1
  while :; do
    if is_own_environment "$at/.venv" || is_own_environment "$at/.pixi/envs/default" || find_managed_environment "$at"; then
      return 0
    fi
    case "$at" in "$home") break ;; /*/*) at=${at%/*} ;; *) break ;; esac
  done
  environment=
  return 1
}

# Sets `environment` to the personal one, which may not exist yet, or to an empty text if there can be none. The Python of a
# cluster's modules or of a container image takes its place, because the personal one would hide its packages.
find_personal_environment() {
  environment=${ATELIER_SITE_PYTHON:-}
  if [ -n "$environment" ] && [ -x "$environment/bin/python3" ]; then return 0; fi
  for template in "$jupyter_build"/environments/python3*; do environment=$home/.virtualenvs/${template##*/}; done
  if has_template; then return 0; fi
  # A host without Jupyter can still use an existing environment. In a pod, it would hide the packages of the image.
  for environment in "$home"/.virtualenvs/python3*; do
    if [ -z "${ATELIER_IMAGE_LIBRARIES:-}" ] && has_python; then return 0; fi
  done
  environment=
}

# Sets `environment` for the folder $1, to an empty text if there is none.
find_environment() {
  if find_project_environment "$1"; then return 0; fi
  # The startup files of the user's login shell may activate an environment.
  for environment in "${VIRTUAL_ENV:-/nonexistent}" "${CONDA_PREFIX:-/nonexistent}"; do
    if has_python; then return 0; fi
  done
  find_personal_environment
}
