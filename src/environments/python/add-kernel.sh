# shellcheck shell=sh
# Installs ipykernel for the chosen Python with pip, which reads the user's and the server's pip.conf. Prints pip's output.
exec 2>&1
. ../chosen-programs.sh
. ./python-environment.sh
. ../repositories.sh
tell() { printf '%s\n' "$1"; }
home=$HOME
environment=$GIVEN_ENVIRONMENT
offer_repositories
load_chosen_modules
if [ -n "$environment" ]; then report_lost_python_of_job && enter_environment; fi
lend_pip_module
activate_conda
exec "$GIVEN_PYTHON" -m pip install --quiet --no-input --disable-pip-version-check ipykernel
