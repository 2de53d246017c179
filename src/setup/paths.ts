/** The files that setup writes, and those of the package that it reads. */
export const PATHS = {
  configFolder: '/etc/atelier',
  config: '/etc/atelier/atelier.toml',
  clusterKey: '/etc/atelier/cluster.key',
  databaseUrl: '/etc/atelier/database-url',
  clientSecret: '/etc/atelier/openid-client-secret',
  certificate: '/etc/ssl/certs/atelier.pem',
  certificateKey: '/etc/ssl/private/atelier.key',
  clusterTls: '/etc/atelier/cluster-tls',
  authority: '/etc/atelier/cluster-tls/authority.pem',
  authorityKey: '/etc/atelier/cluster-tls/authority.key',
  nodeCertificate: '/etc/atelier/cluster-tls/node.pem',
  nodeKey: '/etc/atelier/cluster-tls/node.key',
  /** Outside of /etc/atelier, because Postgres must still start after a purge of the package. */
  postgresTls: '/etc/ssl/atelier-postgres',
  renewal: '/usr/lib/atelier/dist/src/setup/node-certificate.sh',
  backups: '/var/backups/atelier',
  recentBackups: '/var/backups/atelier-recent',
  removed: '/var/backups/atelier-removed',
  /** The record after a removal, or after a purge of the package. */
  removedRecord: '/var/backups/atelier-removed/setup.json',
  /** Exists on a former first server, with the address of the server that has replaced it. */
  replacedBy: '/var/lib/atelier/replaced-by',
  record: '/var/lib/atelier/setup.json',
  lock: '/run/atelier-setup.lock',
  units: '/etc/systemd/system',
  nginxExamples: '/usr/lib/atelier/nginx',
} as const

/** The account and the port of a node, as the package's units have them. */
export const NODE_ACCOUNT = 'atelier'
export const NODE_PORT = 8787

/** The port at which the nodes of a cluster reach each other with TLS. */
export const PEER_PORT = 8788
