import { dirname, join } from 'node:path'
import ipaddr from 'ipaddr.js'
import type { Config } from '../../config.ts'
import type { Table } from '../../config/settings.ts'
import { parseConfig } from '../config-text.ts'
import { NODE_PORT, PATHS, PEER_PORT } from '../paths.ts'
import { findNodeName, hasNodeRun } from '../site.ts'
import { hasBegun, type PlanInput, type Step, type StepContext, write } from '../step.ts'
import { writeConfig } from '../write-config.ts'
import { findRemoteUrl, isLoopbackUrl } from './secrets.ts'

const LOOPBACK = /^(127\.|::1$)/
const MARKER_TEXT = 'Atelier starts sessions only while it sees this file (launcher.home_marker).\n'

const NEEDS_PEER_SOCKET = `[Unit]
Wants=atelier-peer.socket
After=atelier-peer.socket
`

export function clusterInputs(input: PlanInput): unknown {
  return isEncrypted(input)
    ? { ...input.answers.cluster, isEncrypted: true }
    : input.answers.cluster
}

/** True for each cluster, except one whose site file comes from 0.5.0 and so has no authority. */
export function isEncrypted({ answers, origin }: PlanInput): boolean {
  return (
    answers.cluster !== undefined && (origin.kind !== 'join' || origin.site.authority !== undefined)
  )
}

/** Returns this server's address in the cluster's network. */
export function findOwnAddress({ answers, server }: PlanInput): string | undefined {
  if (answers.cluster === undefined) return undefined
  const network = ipaddr.IPv4.parseCIDR(answers.cluster.network)
  return server.addresses.find((address) => ipaddr.IPv4.parse(address).match(network))
}

/** Returns the nodes on other servers, as the database had them before this run. */
export function listOtherNodes({ config, ownDatabase, server }: StepContext) {
  const own = findNodeName(server, config)
  return (ownDatabase?.nodes ?? []).filter(
    ({ name, url }) => name !== own && !server.addresses.includes(new URL(url).hostname),
  )
}

/** Returns the settings that make a node with this configuration part of the cluster. */
export function clusterSettings(input: PlanInput, config: Config): Table {
  const { answers, origin, record, server } = input
  const address = findOwnAddress(input)
  if (answers.cluster === undefined || address === undefined) return {}
  const { balancers } = answers.cluster
  const tls = {
    port: PEER_PORT,
    certificate_file: PATHS.nodeCertificate,
    key_file: PATHS.nodeKey,
    ca_file: PATHS.authority,
  }
  const own = isEncrypted(input)
    ? { node: { url: `https://${address}:${PEER_PORT}` }, peer: tls }
    : { node: { url: `http://${address}:${NODE_PORT}` } }
  // Any local account can send a proxy's headers, so a node without nginx does not trust its own server.
  const hasNginx = origin.kind !== 'join' && answers.certificate !== undefined
  const replaced = record?.answers.cluster?.balancers.filter((proxy) => !balancers.includes(proxy))
  const { trusted_proxies: trusted } = (origin.site ? parseConfig(origin.site.config.text) : config)
    .server
  const proxies = trusted.filter(
    (proxy) => (hasNginx || !LOOPBACK.test(proxy)) && !replaced?.includes(proxy),
  )
  if (origin.kind === 'join') return { server: { trusted_proxies: proxies }, ...own }
  const wasJoined = origin.kind === 'restore' && origin.isPromotion === true
  const homes = config.accounts.uids === undefined ? answers.homes : config.accounts.homes
  return {
    cluster: { enabled: true },
    server: {
      host: '0.0.0.0',
      ...((balancers.length > 0 || wasJoined) && {
        trusted_proxies: [...new Set([...proxies, ...balancers])],
      }),
    },
    ...own,
    routing:
      balancers.length > 0
        ? { mode: 'load-balancer' }
        : { mode: 'single-node', node: findNodeName(server, config) ?? server.hostname },
    launcher: { home_marker: config.launcher.home_marker ?? join(homes, '.atelier-homes') },
  }
}

/** Opens the node to the cluster's network. On a server that runs already, it adds the settings to atelier.toml. */
export function clusterStep(context: StepContext): Step | undefined {
  const { answers, config, configText, origin, server } = context
  if (answers.cluster === undefined) return undefined
  const { network, balancers } = answers.cluster
  const admitted = `IPAddressDeny=any\nIPAddressAllow=${['localhost', network, ...balancers].join(' ')}`
  const peerSocket = `[Unit]
Description=Port of the Atelier node for other nodes
PartOf=atelier.socket

[Socket]
ListenStream=0.0.0.0:${PEER_PORT}
FileDescriptorName=peer
Service=atelier.service
Backlog=4096
NoDelay=yes
${admitted}
`
  const socket = `# systemd admits only these addresses. Sessions reach the node on the loopback interface.
[Socket]
ListenStream=
ListenStream=0.0.0.0:${NODE_PORT}
${admitted}
`
  const marker = origin.site === undefined ? config.launcher.home_marker : undefined
  const needsMarker = marker !== undefined && server.stat(marker) === undefined
  return {
    name: 'cluster',
    title: 'The network of the cluster',
    inputs: clusterInputs(context),
    follows: ['configuration'],
    plan: () => ({
      conflicts: [
        ...findConflicts(context, network),
        needsMarker &&
          server.stat(dirname(marker)) !== undefined &&
          !server.canWrite(dirname(marker)) &&
          `Root cannot create ${marker}, which shows that the homes are mounted. Create that file on the file server.`,
      ],
      actions: [
        needsMarker && write(marker, MARKER_TEXT),
        context.record?.steps['configuration']?.isDone === true && writeConfig(context, configText),
        write(`${PATHS.units}/atelier.socket.d/port.conf`, socket),
        isEncrypted(context) && write(`${PATHS.units}/atelier-peer.socket`, peerSocket),
        isEncrypted(context) &&
          write(`${PATHS.units}/atelier.service.d/peer.conf`, NEEDS_PEER_SOCKET),
      ],
    }),
  }
}

function findConflicts(context: StepContext, network: string) {
  const { config, origin, server, siteFile } = context
  const url = findRemoteUrl(context)
  const gossip = config.gossip.port
  const hasRun = hasBegun(context, 'services') || hasNodeRun(server, config)
  const holder = hasRun ? undefined : server.listener(gossip, 'udp')
  const { peer, cluster } = parseConfig(server.read(PATHS.config)?.toString() ?? '')
  const peerHolder = peer.port === undefined ? server.listener(PEER_PORT) : undefined
  const hasOwnPorts =
    config.server.port !== NODE_PORT ||
    config.server.certificate_file !== undefined ||
    (peer.port !== undefined && peer.ca_file !== PATHS.authority)
  return [
    findOwnAddress(context) === undefined &&
      `This server has no address in ${network}. Its addresses are: ${server.addresses.join(', ')}.`,
    url !== undefined &&
      isLoopbackUrl(url) &&
      'Other servers cannot reach the database at a loopback address. Put an address of the network into its URL.',
    holder !== undefined &&
      `UDP port ${gossip} is used by ${holder}, but nodes need it for gossip.`,
    peerHolder !== undefined &&
      peerHolder !== 'systemd' &&
      `Port ${PEER_PORT} is used by ${peerHolder}, but nodes need it to reach each other.`,
    hasOwnPorts &&
      'Setup forms only clusters with its own ports and certificates. With your own server.port, server.certificate_file or peer.port, add nodes by hand.',
    origin.kind === 'new' &&
      cluster.enabled &&
      peer.port === undefined &&
      siteFile === undefined &&
      `Setup must first encrypt the traffic of this cluster, which needs a new site file for the other nodes. Open port ${PEER_PORT} between them, and add --site-file FILE.`,
  ]
}
