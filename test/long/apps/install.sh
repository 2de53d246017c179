#!/bin/bash
# Installs the programs of the examples in docs/administrators/apps.md into one conda environment.
set -euo pipefail
fixtures=$(dirname "$0")/../../fixtures
prefix=$(sh "$fixtures/cache.sh")/apps
packages=('marimo==0.26.*' 'tensorboard==2.22.*' 'jupyterlab==4.*' 'streamlit==1.68.*' 'datasette==0.65.*' 'gradio==6.33.*')

bash "$fixtures/conda.sh" "$prefix" ttyd=1.7 tmux python=3.12 pip
if [ "$(cat "$prefix/packages" 2>/dev/null)" = "${packages[*]}" ]; then exit; fi
PIP_ROOT_USER_ACTION=ignore "$prefix/bin/python3" -m pip install --quiet "${packages[@]}"
echo "${packages[*]}" >"$prefix/packages"
