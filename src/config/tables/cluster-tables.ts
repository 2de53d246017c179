import { z } from 'zod'
import { A_URL, accountName, AN_ACCOUNT, KEY_FACTS, nodeUrl, optionalPath } from '../key-facts.ts'

export const nodeTable = z
  .strictObject({
    name: z.string().min(1).max(63).optional().register(KEY_FACTS, {
      description: 'The name of this node.',
      otherwise: 'the host name at the first start',
      example: 'node-1',
    }),
    url: nodeUrl.optional().register(KEY_FACTS, {
      description: 'The URL at which the other nodes of a cluster reach this one.',
      otherwise:
        'the host name if the other nodes can resolve it, else the address from which this node reaches the database',
      example: 'http://node-1.example.com:8787',
      right: A_URL,
    }),
    user: accountName.default('atelier').register(KEY_FACTS, {
      description:
        'The account that a node switches to when root starts it. The built-in database also runs as this account, but sessions never do. "atelier start" creates it.',
      right: AN_ACCOUNT,
    }),
  })
  .prefault({})

const hostsWithPorts = z.array(z.string().regex(/^[^\s/]+:\d{1,5}$/))
const domainName = z
  .string()
  .max(190)
  .regex(/^(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z0-9-]{2,63}$/)
const strategyName = z.enum(['sessions', 'system-load', 'user-hash', 'random', 'fill', 'custom'])

/** `[cluster]`: which nodes belong together. */
export const clusterTable = z
  .strictObject({
    enabled: z.boolean().default(false).register(KEY_FACTS, {
      description:
        'Whether this node forms a cluster with all other nodes that have the same database (database.url) and cluster key.',
    }),
    key_file: optionalPath({
      description:
        'The file with the cluster key, the same on every node. The first node creates it. Copy it to the others.',
      otherwise: 'cluster.key in data.directory',
      example: '/etc/atelier/cluster.key',
    }),
    seeds: hostsWithPorts.default([]).register(KEY_FACTS, {
      description:
        'The gossip addresses of other nodes. A node finds the nodes in the database without this key.',
      otherwise: 'none',
      example: ['node-1.example.com:7946'],
      right: 'a list of host:port',
    }),
    lease_seconds: z.int().min(5).max(3600).default(40).register(KEY_FACTS, {
      description:
        'How long a node may lose contact with the database and the other nodes before its sessions are marked as lost.',
      unit: 'seconds',
      least: 15,
    }),
    fence_program: optionalPath({
      description:
        'The program that switches off a lost server, so that its sessions can start again elsewhere. Its environment has ATELIER_NODE_NAME and ATELIER_NODE_URL. It must exit with 0 only when the server is off.',
      otherwise: 'none: lost sessions wait for their server, or for an administrator',
      example: '/usr/local/bin/fence-server',
    }),
    fence_after_seconds: z.int().min(0).max(86_400).default(120).register(KEY_FACTS, {
      description:
        'How long a node must be lost before cluster.fence_program switches off its server.',
      unit: 'seconds',
    }),
    forget_after_seconds: z.int().min(0).max(31_536_000).default(86_400).register(KEY_FACTS, {
      description:
        'How long a node without sessions and jobs may be off or unreachable before the cluster forgets it. A drained node stays. Dead and retired nodes stay for at most a minute.',
      unit: 'seconds',
      reloadable: true,
    }),
  })
  .prefault({})

/** `[gossip]`: how nodes detect each other. */
export const gossipTable = z
  .strictObject({
    host: z.string().min(1).optional().register(KEY_FACTS, {
      description: 'The IP address of this server for gossip with other nodes (UDP).',
      otherwise: 'the address at which the other nodes reach this one',
      example: '10.0.0.1',
    }),
    port: z.int().min(0).max(65_535).default(7946).register(KEY_FACTS, {
      description: 'The UDP port for gossip; 0 selects any free port.',
    }),
    key_file: optionalPath({
      description:
        'A file with keys of 32 bytes in base64, one per line. The first key encrypts gossip, and all keys decrypt it, so you can change the key while the cluster runs.',
      otherwise: 'a key derived from the cluster key',
      example: '/etc/atelier/gossip.keys',
    }),
  })
  .prefault({})

/** `[peer]`: TLS between nodes. */
export const peerTable = z
  .strictObject({
    port: z.int().min(1).max(65_535).optional().register(KEY_FACTS, {
      description:
        'The port on which this node serves the other nodes of a cluster over TLS. node.url must then use https and this port.',
      otherwise:
        'none: nodes reach each other at server.port, over TLS if server.certificate_file is set',
      example: 8788,
    }),
    certificate_file: optionalPath({
      description:
        'The certificate of this node for other nodes, in PEM. It must name the host of node.url.',
      otherwise: 'none',
      example: '/etc/atelier/node.pem',
    }),
    key_file: optionalPath({
      description: 'The private key of peer.certificate_file, in PEM.',
      otherwise: 'none',
      example: '/etc/atelier/node.key',
    }),
    ca_file: optionalPath({
      description:
        "The certificates of the authorities that sign the nodes' certificates, in PEM. With peer.port, use an authority that signs certificates for nodes only.",
      otherwise: 'the authorities that this system trusts; peer.port needs one',
      example: '/etc/atelier/nodes-ca.pem',
    }),
  })
  .prefault({})

/** `[routing]`: how browsers reach the cluster. */
export const routingTable = z
  .strictObject({
    mode: z.enum(['load-balancer', 'single-node']).default('load-balancer').register(KEY_FACTS, {
      description:
        'load-balancer: every node serves browsers, behind a load balancer. single-node: one node serves browsers and forwards requests to the sessions on other nodes. The other nodes redirect browsers to it.',
    }),
    public_url: nodeUrl.optional().register(KEY_FACTS, {
      description: 'The address of the cluster for browsers.',
      otherwise: 'in single-node mode, the URL of the node that serves browsers',
      example: 'https://workbench.example.com',
      right: A_URL,
    }),
    internal_url: nodeUrl.optional().register(KEY_FACTS, {
      description:
        'The address at which the command atelier in sessions on Slurm, Kubernetes and other Launcher clusters reaches the nodes. The Helm chart sets it to its Service.',
      otherwise: 'routing.public_url, else the addresses of the nodes',
      example: 'http://atelier.workbench.svc:8787',
      right: A_URL,
    }),
    app_domain: domainName.optional().register(KEY_FACTS, {
      description:
        "The domain below which each web app of a session has its own address, such as https://8050--SESSION.apps.example.com. All names below it (*.apps.example.com) must lead to the same place as Atelier's own address.",
      otherwise:
        "web apps are below Atelier's own address, except for browsers on this machine, which use names below localhost",
      example: 'apps.example.com',
      right: 'a domain in lower case without a port, such as "apps.example.com"',
    }),
    node: z.string().min(1).max(63).optional().register(KEY_FACTS, {
      description: 'The name of the node that serves browsers in single-node mode.',
      otherwise: 'the first node that joined the cluster',
      example: 'node-1',
    }),
    direct: z.boolean().optional().register(KEY_FACTS, {
      description:
        'Whether a node serves browsers that use its own address. If not, it redirects them to the address of the cluster.',
      otherwise: 'true in load-balancer mode, false in single-node mode',
      example: true,
    }),
  })
  .prefault({})

/** `[placement]`: which node gets a new session. */
export const placementTable = z
  .strictObject({
    strategy: strategyName.default('sessions').register(KEY_FACTS, {
      description:
        'Which node gets a new session. sessions: the node with the fewest sessions. system-load: the node with the least load per processor. user-hash: always the same node for the same user. random: any node. fill: the fullest node below sessions.node_limit, so that others become empty. custom: the node that placement.program chooses.',
    }),
    program: optionalPath({
      description:
        'The program that chooses a node. Its environment has ATELIER_USER and ATELIER_NODES (names separated by commas), and it prints one of the names.',
      otherwise: 'none; the strategy custom needs one',
      example: '/usr/local/bin/place-session',
    }),
    timeout_seconds: z.number().positive().max(60).default(2).register(KEY_FACTS, {
      description:
        'How long placement.program may take. After that, the strategy sessions chooses the node.',
      unit: 'seconds',
      least: 0.1,
    }),
  })
  .refine(({ strategy, program }) => strategy !== 'custom' || program !== undefined, {
    path: ['program'],
    error:
      'is missing; the strategy custom needs the absolute path of a program that chooses the node',
    // Runs even if other keys have mistakes, so that the user sees all mistakes at once.
    when: ({ issues }) => issues.every(({ path }) => path?.[0] === 'timeout_seconds'),
  })
  .prefault({})
