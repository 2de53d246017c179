# shellcheck shell=sh
# Prints the sizes of caches, and of the largest entries in the first three levels of the home directory, in KiB.
export LC_ALL=C
cd -- "$HOME" || exit 0
cache=${XDG_CACHE_HOME:-.cache} data=${XDG_DATA_HOME:-.local/share}
measure() {
  kind=$1 && shift
  timeout "$GIVEN_SECONDS" du -xk0 "$@" | sort -znr -S 8M | head -zn 32 | tr '\n\0' '?\n' |
    sed -u "s/^/ATELIER-SIZE $kind /" &
}
# Without the threshold, a million small files would have to be sorted.
measure entry -a -d 3 --threshold=100K --total .
measure pip -s -- "${PIP_CACHE_DIR:-$cache/pip}"
measure uv -s -- "${UV_CACHE_DIR:-$cache/uv}"
measure conda -s -- .conda/pkgs miniconda3/pkgs anaconda3/pkgs miniforge3/pkgs mambaforge/pkgs micromamba/pkgs
measure renv -s -- "${RENV_PATHS_CACHE:-$cache/R/renv/cache}" "$data/renv/cache"
measure bin -s -- "$data/Trash"
wait
