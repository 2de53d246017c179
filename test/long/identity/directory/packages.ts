/** The Debian packages of the host with the directory. */
export const PACKAGES = [
  'ldap-utils',
  'libnss-sss',
  'libpam-oath',
  'libpam-sss',
  'postgresql',
  'slapd',
  'sssd-ldap',
]
