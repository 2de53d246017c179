# shellcheck shell=sh
# Starts a Jupyter server for one session. Kernels use sockets in the session's private folder, so that other accounts
# cannot read their output. jupyter-script.ts gives the values.
. "$ATELIER_RUNTIME/ides/session.sh"
. "$ATELIER_RUNTIME/ides/jupyter/write-kernels.sh"
. "$ATELIER_RUNTIME/ides/jupyter/write-pages.sh"

# If there are many layouts of JupyterLab, removes those that were not used for months.
remove_old_workspaces() {
  set -- "$GIVEN_WORKSPACES"/*
  if [ $# -gt 100 ]; then find "$@" -type f -mtime +90 -delete 2>/dev/null || :; fi
}

# Changes the environment of the server into that of a terminal.
leave_server() {
  unset JUPYTER_TOKEN JUPYTER_RUNTIME_DIR
  set +u
  load_deferred_modules
  activate_conda terminal
}

share=$ATELIER_DIRECTORY/share/jupyter
pages=$ATELIER_DIRECTORY/pages
# All at once, because each program takes a millisecond of the start.
mkdir -p -- "$ATELIER_DIRECTORY/bin" "$share/kernels/python3" "$share/kernels/ir" \
  "$pages/labconfig" "$pages/labextensions/atelier/static" "$pages/jupyter_server_config.d" \
  ${GIVEN_KEEPS_OUTPUT:+"$pages/labextensions/atelier-output/static"}

# The path of a unix socket has at most 107 bytes, and ZeroMQ appends `/kernel-<uuid>-ipc-<n>` (50 bytes) to this folder.
export JUPYTER_RUNTIME_DIR="$ATELIER_DIRECTORY"
if [ "${#JUPYTER_RUNTIME_DIR}" -gt $((107 - 50)) ]; then
  # A descriptor of Jupyter's process gives the folder a short path, which only this account can use.
  exec 7<"$ATELIER_DIRECTORY"
  JUPYTER_RUNTIME_DIR=/proc/$$/fd/7
fi

find_folder
enter_session_environment kernel
case "$project_r" in module:*) r_module=${project_r#module:} ;; *) r_module=$GIVEN_R_MODULE ;; esac
if [ -n "$GIVEN_PYTHON_MODULE$r_module" ]; then export ATELIER_MODULES="$GIVEN_PYTHON_MODULE $r_module"; fi
finish_commands
offer_ssh leave_server
if [ -n "$GIVEN_OWN_TERMINALS" ]; then write_kernels; fi
write_pages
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
if [ "$GIVEN_DIALECT" != classic ]; then
  prefix=${environment:-${GIVEN_PYTHON%/bin/*}}
  export ATELIER_PYTHON_PREFIX="${prefix:-/nonexistent}"
  { IFS= read -r first <"$program"; } 2>/dev/null || first=
  python=${jupyter_python:-${first#'#!'}}
  case "$python" in /*/python*) ;; *) python= ;; esac
  if [ -x "$python" ]; then
    printf %s '{"ServerApp":{"jpserver_extensions":{"atelier_jupyter.server":true}}}' >"$pages/jupyter_server_config.d/atelier.json"
    export ATELIER_FIRST_FOLDER="$folder"
    set -- "$python" "$ATELIER_RUNTIME/ides/jupyter/start-jupyter.py" "$@"
  fi
fi
become_ide "$@"
