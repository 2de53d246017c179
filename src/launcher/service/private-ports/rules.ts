/** What the kernel must protect. Accounts are uids. */
export interface Protected {
  /** The ports of apps, each with its owner. */
  readonly ports: ReadonlyMap<number, number>
  /** The accounts of which all ports are private. */
  readonly owners: readonly number[]
  /** The accounts that may connect to every port: root, that of the node, and those of some services. */
  readonly trusted: readonly number[]
}

/** The mark of the connections of trusted accounts. It is no uid, and not 0, which unmarked connections have. */
const TRUSTED = '0xffffffff'
/** The listeners of the kernel, such as its NFS server, show no account. */
const SERVICE_PORTS = '{ 1-1023, 2049 }'
const REQUEST = 'tcp flags & (syn | ack) == syn'
const REPLY = 'tcp flags & (syn | ack) == syn | ack'
const REFUSE = 'reject with tcp reset'

/**
 * Returns the chains of a table of nftables for IPv4 and IPv6; empty if nothing needs protection. They judge only
 * handshakes, and only by accounts, so they need no cgroups. `accept` ends one chain, and overrides no rule of the site.
 */
export function chainsFor(wanted: Protected): string {
  return (
    (wanted.ports.size > 0 ? forApps(wanted) : '') +
    (wanted.owners.length > 0 ? forOwners(wanted) : '')
  )
}

function forApps({ ports, trusted }: Protected): string {
  const toApp = `${REQUEST} tcp dport ${setOf([...ports.keys()])}`
  const own = [...ports].map(([port, uid]) => `${port} . ${uid}`)
  return (
    chain('apps', 'output', [
      'oif != lo accept',
      `meta skuid ${setOf(trusted)} accept`,
      `tcp dport . meta skuid ${setOf(own)} accept`,
      `${toApp} ${REFUSE}`,
    ]) + chain('apps_from_outside', 'input', [`iif != lo ${toApp} ${REFUSE}`])
  )
}

/**
 * Only the reply of a handshake shows which account listens, so the connection's mark carries the caller there. No rule
 * names a port, which protects a port from its first moment.
 */
function forOwners({ owners, trusted }: Protected): string {
  // Runs before the owners' chains of all tables, so that two Launchers on one host do not clear each other's marks.
  const clear = chain('clear_marks', 'output', [`oif lo ${REQUEST} ct mark set 0`], -1)
  return (
    clear +
    chain('owners', 'output', [
      'oif != lo accept',
      `${REQUEST} ct mark set meta skuid map ${setOf(owners.map((uid) => `${uid} : ${uid}`))}`,
      `${REQUEST} meta skuid ${setOf(trusted)} ct mark set ${TRUSTED}`,
      `${REPLY} ct mark ${TRUSTED} accept`,
      `${REPLY} meta skuid . ct mark ${setOf(owners.map((uid) => `${uid} . ${uid}`))} accept`,
      `${REPLY} meta skuid != ${setOf(owners)} accept`,
      `${REPLY} meta skuid ${setOf(owners)} ${REFUSE}`,
      `${REPLY} tcp sport ${SERVICE_PORTS} accept`,
      // The SYN cookies of an overloaded listener show no account. Their callers retry.
      `${REPLY} ${REFUSE}`,
    ])
  )
}

function chain(name: string, hook: string, rules: readonly string[], priority = 0): string {
  const lines = [`type filter hook ${hook} priority ${priority};`, ...rules]
  return `  chain ${name} {\n${lines.map((line) => `    ${line}\n`).join('')}  }\n`
}

function setOf(elements: readonly (string | number)[]): string {
  return `{ ${[...new Set(elements.map(String))].sort().join(', ')} }`
}
