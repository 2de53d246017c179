#!/bin/sh
# The commands `jupyter` and `jupyter-nbconvert` for environments that lack them. .jupyter names the folder with those of
# the installed Jupyter. Its own kernel would run notebooks without the user's packages, so the Python in PATH replaces it.
IFS= read -r programs <"${0%/*}/.jupyter"
# A job that sbatch has submitted may lack the folder of its session.
[ -O "${ATELIER_DIRECTORY:-}" ] || ATELIER_DIRECTORY=$(mktemp -d) || exit
share=$ATELIER_DIRECTORY/share/jupyter
if [ ! -e "$share/kernels/python3/kernel.json" ]; then
  mkdir -p -- "$share/kernels/python3"
  printf %s '{"argv":["/usr/bin/env","python3","-m","ipykernel_launcher","-f","{connection_file}"],"display_name":"Python 3","language":"python"}' \
    >"$share/kernels/python3/kernel.json"
fi
export JUPYTER_PATH="$share${JUPYTER_PATH:+:$JUPYTER_PATH}"
case "${0##*/} ${1:-}" in
  'jupyter nbconvert') shift ;;
  'jupyter '*) exec "$programs/jupyter" "$@" ;;
esac
# Other accounts could read the output of a kernel that uses TCP. A descriptor keeps the path of its sockets short enough.
exec 7<"$ATELIER_DIRECTORY"
exec "$programs/jupyter-nbconvert" "$@" --KernelManager.transport=ipc "--KernelManager.ip=/proc/$$/fd/7/nbconvert-$$"
