/** The Debian packages that setup, its pages and its tests install, sorted. */
export const PACKAGES = [
  'certbot',
  'faketime',
  'git',
  'make',
  'nftables',
  'nginx',
  'openssl',
  'pebble',
  'postgresql',
  'python3-certbot-nginx',
  'python3-venv',
  'rpm',
  'tcpdump',
]
