#!/bin/bash
# Installs the frameworks of published apps into one conda environment.
set -euo pipefail
fixtures=$(dirname "$0")/../../fixtures
prefix=$(sh "$fixtures/cache.sh")/published
packages=('streamlit==1.69.*' 'shiny==1.11.*' 'dash==4.5.*' 'panel==1.12.*' 'voila==0.5.*' 'gradio==6.34.*' 'plotly==7.3.*' 'ipywidgets==8.1.*' 'ipykernel==7.4.*' 'pandas')

bash "$fixtures/conda.sh" "$prefix" python=3.13 pip
if [ "$(cat "$prefix/packages" 2>/dev/null)" = "${packages[*]}" ]; then exit; fi
PIP_ROOT_USER_ACTION=ignore "$prefix/bin/python3" -m pip install --quiet "${packages[@]}"
echo "${packages[*]}" >"$prefix/packages"
