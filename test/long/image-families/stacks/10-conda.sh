# shellcheck shell=bash
# Activates conda's base environment.
activation=$(conda shell.bash hook)
eval "$activation"
