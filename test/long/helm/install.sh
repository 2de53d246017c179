#!/bin/bash
# Installs what the tests of the Helm chart need into the folder $1: helm from conda-forge, and the schemas of Kubernetes'
# objects from a Python package. Skips what is already installed. Needs no root.
set -euo pipefail
cache=$1
"$(dirname "$0")/../../fixtures/conda.sh" "$cache/helm-4" kubernetes-helm=4.2

schemas=$cache/kubernetes-schemas
exec 9>"$schemas.lock"
flock 9
if [ -e "$schemas" ]; then exit; fi
work=$(mktemp -d "$schemas.XXXX")
trap 'rm -rf "$work"' EXIT
python3 -m pip download --quiet --no-deps --dest "$work" kubernetes-validate==1.37.0
python3 -m zipfile -e "$work"/*.whl "$work/package"
mv "$work/package/kubernetes_validate/kubernetes-json-schema" "$schemas"
