# shellcheck shell=sh source-path=SCRIPTDIR/..
# Starts a Jupyter server for one session. Kernels use sockets in the session's private folder, so that other accounts
# cannot read their output. jupyter-script.ts gives the values.

# Other programs need not inherit these long variables. This comes first, because session.sh reads all exported ones.
ATELIER_MODULES=${ATELIER_SERVER_MODULES-}
unset ATELIER_SERVER_MODULES
. ./kept-output/kept-output.sh
. ../session.sh
. ./write-kernels.sh

# Adds Atelier's menu to the pages, or a link to those of Notebook 6.
write_pages() {
  if [ "$GIVEN_DIALECT" = classic ]; then
    mkdir -p -- "$pages/nbconfig" "$pages/nbextensions/atelier"
    printf %s '{"load_extensions":{"atelier/main":true}}' >"$pages/nbconfig/common.json"
    printf %s "$GIVEN_EXTENSION" >"$pages/nbextensions/atelier/main.js"
  else
    # JupyterLab would write the session's secret into its pages. They do not need it, because the proxy adds it, and a
    # page that stays open during a restart would send the old one.
    printf %s '{"token":""}' >"$pages/labconfig/page_config.json"
    printf %s "$GIVEN_MANIFEST" >"$pages/labextensions/atelier/package.json"
    printf %s "$GIVEN_EXTENSION" >"$pages/labextensions/atelier/static/extension.js"
  fi
  export JUPYTER_CONFIG_PATH="$pages${JUPYTER_CONFIG_PATH:+:$JUPYTER_CONFIG_PATH}"
  export JUPYTER_PATH="$pages${JUPYTER_PATH:+:$JUPYTER_PATH}"
}

# Writes the package that start-jupyter.py imports. $1 has the names and texts of its files.
write_server_modules() {
  eval "set -- $1"
  while [ $# -gt 0 ]; do
    printf %s "$2" >"$modules/$1"
    shift 2
  done
  prefix=${environment:-${GIVEN_PYTHON%/bin/*}}
  export ATELIER_PYTHON_PREFIX="${prefix:-/nonexistent}"
}

# If there are many layouts of JupyterLab, removes those that were not used for months.
remove_old_workspaces() {
  set -- "$GIVEN_WORKSPACES"/*
  if [ $# -gt 100 ]; then find "$@" -type f -mtime +90 -delete 2>/dev/null || :; fi
}

# Changes the environment of the server into that of a terminal.
leave_server() {
  unset JUPYTER_TOKEN JUPYTER_RUNTIME_DIR
  activate_conda terminal
}

share=$ATELIER_DIRECTORY/share/jupyter
pages=$ATELIER_DIRECTORY/pages
modules=$ATELIER_DIRECTORY/python/atelier_jupyter
# All at once, because each program takes a millisecond of the start.
mkdir -p -- "$ATELIER_DIRECTORY/bin" "$share/kernels/python3" "$share/kernels/ir" \
  "$pages/labconfig" "$pages/labextensions/atelier/static" "$pages/jupyter_server_config.d" "$modules"

# The path of a unix socket has at most 107 bytes, and ZeroMQ appends `/kernel-<uuid>-ipc-<n>` (50 bytes) to this folder.
export JUPYTER_RUNTIME_DIR="$ATELIER_DIRECTORY"
if [ "${#JUPYTER_RUNTIME_DIR}" -gt $((107 - 50)) ]; then
  # A descriptor of Jupyter's process gives the folder a short path, which only this account can use.
  exec 7<"$ATELIER_DIRECTORY"
  JUPYTER_RUNTIME_DIR=/proc/$$/fd/7
fi

find_folder
enter_session_environment kernel
add_atelier_command
offer_ssh leave_server
if [ -n "$GIVEN_OWN_TERMINALS" ]; then write_kernels; fi
write_pages
write_output_keeper "$pages"
if [ "$GIVEN_DIALECT" = lab ]; then remove_old_workspaces; fi

# `root` is the visible folder, and `url` the first page. A folder outside the home directory becomes the root.
root=$home
url=$GIVEN_HOME_PAGE
if [ "$folder" != "$home" ]; then
  if [ -n "$GIVEN_FOLDER_PAGE" ]; then url=$GIVEN_FOLDER_PAGE; else root=$folder; fi
fi

cd -- "$home"
eval "set -- $GIVEN_OPTIONS"
# In a container image, the program is found by its name.
program=$GIVEN_PROGRAM
case "$program" in /*) ;; *) program=$(command -v "$program") || program=$GIVEN_PROGRAM ;; esac
# Nodes see only their own Python, and not that of a compute node.
# shellcheck disable=SC2154 # has_lost_python sets `loss`.
if [ -z "$jupyter_python" ] && has_lost_python "${program%/bin/*}"; then
  echo "atelier: Jupyter cannot start. $loss An administrator can fix this: atelier ide install jupyterlab" >&2
  exit 1
fi
# Jupyter refuses a port beside its socket.
unset JUPYTER_PORT
set -- "$program" --no-browser "$GIVEN_SOCKET_OPTION=$ATELIER_SOCKET" "$GIVEN_ROOT_OPTION=$root" "$GIVEN_PAGE_OPTION=$url" "$@"
if [ -n "$GIVEN_START_JUPYTER" ]; then
  write_server_modules "$ATELIER_MODULES"
  { IFS= read -r first <"$program"; } 2>/dev/null || first=
  python=${jupyter_python:-${first#'#!'}}
  case "$python" in /*/python*) ;; *) python= ;; esac
  if [ -x "$python" ]; then
    printf %s '{"ServerApp":{"jpserver_extensions":{"atelier_jupyter.server":true}}}' >"$pages/jupyter_server_config.d/atelier.json"
    export ATELIER_FIRST_FOLDER="$folder"
    set -- "$python" -c "$GIVEN_START_JUPYTER" "$@"
  fi
fi
become_ide "$@"
