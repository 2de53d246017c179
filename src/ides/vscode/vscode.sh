# shellcheck shell=sh
# Starts code-server for one session. The session's own files are in its private folder. All VS Code sessions of a user
# share settings and extensions. vscode-script.ts gives the values.
. "$ATELIER_RUNTIME/ides/session.sh"

# If this variable comes from another VS Code terminal, code-server opens the folder there and does not start.
unset VSCODE_IPC_HOOK_CLI
# For 14 days, a disconnected window can return to its terminals and extensions. The default of three hours would end a
# computation in a terminal overnight, and a timer of Node can wait at most 24 days. It is a variable instead of the
# option, because code-server before 4.113 refuses options that it does not know.
export CODE_SERVER_RECONNECTION_GRACE_TIME=1209600
# Without this, downloads of extensions fail behind a proxy whose authority only the system trusts.
export NODE_USE_SYSTEM_CA="${NODE_USE_SYSTEM_CA:-1}"

data=$ATELIER_DIRECTORY/vscode
shared=$GIVEN_HOME/.local/share/atelier/vscode
# The folders contain file histories and secrets of extensions, in a home directory that others may be able to read.
(
  umask 077
  mkdir -p -- "$data/Machine" "$data/extensions/atelier" "$ATELIER_DIRECTORY/bin"
  if [ ! -d "$shared/opened" ] || [ ! -w "$shared/opened" ]; then
    mkdir -p -- "$shared/User" "$shared/extensions" "$shared/opened" && chmod 700 -- "$shared"
  fi
) || {
  echo "VS Code cannot write its settings and extensions to $shared. Those of this session are lost when it ends." >&2
  shared=$ATELIER_DIRECTORY/shared
  mkdir -p -- "$shared/User" "$shared/extensions" "$shared/opened"
}
ln -sfn -- "$shared/User" "$data/User"
# Without this file, code-server creates one with a password in the home directory.
printf 'auth: none\n' >"$data/config.yaml"

# Atelier's image has its IDEs in another folder than the nodes.
ides=${ATELIER_KIT:+${ATELIER_KIT%/*}}
ides=${ides:-$GIVEN_IDES}
# Gives the user the administrator's extensions if their list has changed. On a slow disk, the next start continues.
if [ -s "$ides/vscode-extensions/extensions.json" ] &&
  ! cmp -s -- "$ides/vscode-extensions/extensions.json" "$shared/extensions/.from-atelier.json"; then
  NODE_OPTIONS='' timeout 60 "$ides/vscode/node/bin/node" "$ATELIER_RUNTIME/ides/vscode/copy-extensions.js" \
    "$ides/vscode-extensions" "$shared/extensions" || :
fi

load_chosen_modules
find_folder
enter_session_environment any
# The notebooks of VS Code inherit its variables.
lend_pip_module
finish_commands
offer_ssh
if [ -n "$GIVEN_MACHINE_SETTINGS" ]; then
  export ATELIER_PYTHON="${environment:+$environment/bin/}python3"
  printf %s "$GIVEN_MACHINE_SETTINGS" >"$data/Machine/settings.json"
fi
# Without these settings, VS Code begins with an empty side bar for chats.
if [ ! -e "$shared/User/settings.json" ]; then
  printf '{\n  "workbench.secondarySideBar.defaultVisibility": "hidden"\n}\n' >"$shared/User/settings.json" || :
fi

# code-server records the last opened folder, which the list of recent projects reads. Each session has its own file,
# because code-server reopens the recorded folder.
set -- "$shared/opened"/*
if [ $# -gt 100 ]; then find "$@" -type f -mtime +90 -exec rm -f -- {} + 2>/dev/null || :; fi
ln -sfn -- "$shared/opened/${ATELIER_DIRECTORY##*/}.json" "$data/coder.json"

# Adds Atelier's extension to those that come with code-server, in a folder of links.
entry=$(readlink -f -- "$(command -v "$GIVEN_ENTRY" || printf %s "$GIVEN_ENTRY")") || entry=
set --
for own in "${entry%/*}/../lib/vscode/extensions" "${entry%/*}/../../lib/vscode/extensions" \
  ${ATELIER_KIT:+"$ides/vscode/node_modules/code-server/lib/vscode/extensions"}; do
  if [ -d "$own" ]; then
    ln -s -- "$own"/* "$data/extensions/"
    printf %s "$GIVEN_MANIFEST" >"$data/extensions/atelier/package.json"
    print_page_script "$ATELIER_RUNTIME/ides/vscode/extension.js" >"$data/extensions/atelier/extension.js"
    set -- --builtin-extensions-dir "$data/extensions"
    break
  fi
done

cd -- "$home"
# No authentication is needed, because only the session and the server's group have access to the folder of the socket.
# Without --disable-proxy, /proxy/<port>/ gives access to every port of the server.
set -- --socket "$ATELIER_SOCKET" --socket-mode 660 --auth none --disable-proxy \
  --disable-telemetry --disable-update-check --disable-workspace-trust --disable-getting-started-override \
  --app-name 'VS Code' --config "$data/config.yaml" --user-data-dir "$data" --extensions-dir "$shared/extensions" \
  "$@" "$folder"
eval "set -- $GIVEN_COMMAND \"\$@\""
# In NODE_OPTIONS, quotes and backslashes have a meaning.
case "$ATELIER_RUNTIME" in
  *[\"\\]*) ;;
  *) export NODE_OPTIONS="--require \"$ATELIER_RUNTIME/ides/vscode/lean-parent.js\" --require \"$ATELIER_RUNTIME/ides/vscode/server.js\"${NODE_OPTIONS:+ $NODE_OPTIONS}" ;;
esac
become_ide "$@"
