# shellcheck shell=sh
# Lets conda's variables name no other environment than $1, whose Python is first in PATH. Poetry, PDM and uv would change
# the named one, and `conda activate` would put the next one in its place, behind $1. If $2 is `terminal`, they also do not
# name a pixi environment that the user has not chosen, because users take a terminal to other projects.
leave_other_conda() {
  if [ -z "$1" ] || [ -z "${CONDA_PREFIX:-}" ]; then return 0; fi
  case "${2:-}:${ATELIER_CHOSEN_IN:-}:$1" in terminal::*/.pixi/envs/*) ;; *:"$CONDA_PREFIX") return 0 ;; esac
  # With its own variables, pixi would act on their project from any folder.
  unset CONDA_PREFIX CONDA_DEFAULT_ENV PIXI_IN_SHELL PIXI_PROJECT_MANIFEST PIXI_ENVIRONMENT_NAME
  export CONDA_SHLVL=0
}
