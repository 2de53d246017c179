# shellcheck shell=sh
# Prints the Python environment and the R that a job would get now. expected-programs.ts gives the values.
. ../../ides/environments/python/find-environment.sh
. ../../ides/environments/python/known-environments.sh
. ../../ides/environments/r/project-r.sh
. ../../ides/environments/used-programs.sh
home=$HOME
tell() { :; }

# The folder may only exist in another Launcher cluster.
if [ -d "$GIVEN_FOLDER" ] && ! find_named_environment "$GIVEN_NOTEBOOK"; then
  find_environment "$GIVEN_FOLDER"
fi
printf 'atelier-environment %s\n' "$environment"
find_project_r "$GIVEN_FOLDER"
printf 'atelier-r %s\n' "$project_r"

find_r_program
PATH=${environment:+$environment/bin:}$PATH
print_python 'atelier-program '
print_r 'atelier-program '
