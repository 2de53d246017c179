# shellcheck shell=bash
# shellcheck disable=SC2034 # desktop.sh uses it.
# Sets the array ATELIER_VNC to the first VNC server that can listen on a unix socket, with the options of its kind.
# Other servers of the name Xvnc would open a port without a password.
atelier_find_vnc() {
  # The limit of the clipboard, in bytes. page.js has it too.
  local server help clipboard=8388608
  while read -r server; do
    help=$("$server" -help 2>&1 </dev/null)
    [[ $help == *rfbunixpath* ]] || continue
    case $help in
      *MaxCutText*) ATELIER_VNC=("$server" -rfbport -1 -SendPrimary=0 -MaxCutText "$clipboard" -Log '*:stderr:0') ;;
      # TurboVNC opens no port if it has a socket.
      *-maxclipboard*) ATELIER_VNC=("$server" -noprimarysync -maxclipboard "$clipboard") ;;
      *) continue ;;
    esac
    return
  done < <(PATH=$PATH:/opt/TurboVNC/bin type -aP Xtigervnc Xvnc)
  echo 'atelier: This host has no Xtigervnc or Xvnc that can listen on a unix socket. An administrator must install TigerVNC (tigervnc-standalone-server in Debian, tigervnc-server-minimal in Red Hat), or TurboVNC 3.1 or newer.' >&2
  return 127
}
