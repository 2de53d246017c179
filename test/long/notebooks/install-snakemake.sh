#!/bin/bash
# Builds the wheels of Snakemake for sweeps.test.ts, which has no network. test/runner/preparations.ts calls this file.
set -euo pipefail
cache=$(sh "$(dirname "$0")/../../fixtures/cache.sh")
tools=(snakemake==9.27.2 snakemake-executor-plugin-cluster-generic==1.0.9)
complete=$cache/snakemake/complete-$(echo "${tools[@]}" | cksum | cut -d ' ' -f 1)
if [ ! -e "$complete" ]; then
  # Personal environments have the Python of Jupyter.
  "$cache/ides/jupyter/venv/bin/python" -m pip wheel --quiet --wheel-dir "$cache/snakemake" "${tools[@]}"
  touch "$complete"
fi
