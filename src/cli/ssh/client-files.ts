/** The files that ssh and its proxy share, in one private folder. */
export const FILES = {
  proxy: 'ssh-proxy.cjs',
  key: 'ssh_key',
  knownHosts: 'known_hosts',
  authorities: 'authorities.pem',
} as const

/** The name under which ssh looks for the host key of all sessions. */
export const HOST_KEY_ALIAS = 'atelier'

/**
 * The variable in which `atelier ssh` gives its proxy an `Access` as JSON. Without it, the proxy reads the login. The
 * authorities are in a file, because they can exceed the size of a variable.
 */
export const ACCESS_VARIABLE = 'ATELIER_SSH_ACCESS'
