#!/bin/bash
# Installs the clients with which people read their data.
set -euo pipefail
here=$(dirname "$0")
TEST_CACHE=$(sh "$here/../../fixtures/cache.sh")
prefix=$TEST_CACHE/data-clients
bash "$here/../../fixtures/conda.sh" "$prefix" python=3.12 boto3 's3fs>=2025' pandas pyarrow polars dvc rclone r-arrow \
  python-duckdb=1.5.1 duckdb-extension-httpfs=1.5.1
# conda-forge lacks DuckDB's extension for AWS. DuckDB checks its makers' signature on this copy.
[ -d "$prefix/more" ] || python3 -m pip --python "$prefix/bin/python" install --quiet --target "$prefix/more" \
  duckdb-extension-aws==1.5.1 duckdb-extension-httpfs==1.5.1 databricks-sdk
