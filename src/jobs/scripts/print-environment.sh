# shellcheck shell=sh
# Prints the Python environment that a job would get now. kept-environment.ts gives the values.
. ../../sessions/ides/environments/find-environment.sh
. ../../sessions/ides/environments/known-environments.sh
home=$HOME

# The folder may only exist in another Launcher cluster.
if [ -d "$GIVEN_FOLDER" ] && ! find_named_environment "$GIVEN_NOTEBOOK"; then
  find_environment "$GIVEN_FOLDER"
fi
printf 'atelier-environment %s\n' "$environment"
