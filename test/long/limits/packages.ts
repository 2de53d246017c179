/** What the servers with Debian 13 have, sorted. The guest needs udev to find its devices, and sshd for our commands. */
export const PACKAGES = [
  'crun',
  'dbus-user-session',
  'kmod',
  'openssh-server',
  'postgresql',
  'python3',
  'skopeo',
  'tmux',
  'udev',
  'umoci',
]
