/** The files that setup writes, and those of the package that it reads. */
export const PATHS = {
  configFolder: '/etc/atelier',
  config: '/etc/atelier/atelier.toml',
  clusterKey: '/etc/atelier/cluster.key',
  databaseUrl: '/etc/atelier/database-url',
  clientSecret: '/etc/atelier/openid-client-secret',
  certificate: '/etc/ssl/certs/atelier.pem',
  certificateKey: '/etc/ssl/private/atelier.key',
  backups: '/var/backups/atelier',
  record: '/var/lib/atelier/setup.json',
  lock: '/run/atelier-setup.lock',
  units: '/etc/systemd/system',
  nginxExamples: '/usr/lib/atelier/nginx',
} as const

/** The account and the port of a node, as the package's units have them. */
export const NODE_ACCOUNT = 'atelier'
export const NODE_PORT = 8787
