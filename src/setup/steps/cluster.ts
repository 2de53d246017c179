import { dirname, join } from 'node:path'
import ipaddr from 'ipaddr.js'
import type { Config } from '../../config.ts'
import type { Settings } from '../config-text.ts'
import { isUnedited } from '../decide-write.ts'
import { NODE_PORT, PATHS } from '../paths.ts'
import { findNodeName, findReaders } from '../site.ts'
import { hasBegun, type PlanInput, type Step, type StepContext, write } from '../step.ts'
import { findRemoteUrl, isLoopbackUrl } from './secrets.ts'

const LOOPBACK = /^(127\.|::1$)/
const MARKER_TEXT = 'Atelier starts sessions only while it sees this file (launcher.home_marker).\n'

export function clusterInputs({ answers }: PlanInput): unknown {
  return answers.cluster
}

/** Returns this server's address in the cluster's network. */
export function findOwnAddress({ answers, server }: PlanInput): string | undefined {
  if (answers.cluster === undefined) return undefined
  const network = ipaddr.IPv4.parseCIDR(answers.cluster.network)
  return server.addresses.find((address) => ipaddr.IPv4.parse(address).match(network))
}

/** Returns the settings that make a node with this configuration part of the cluster. */
export function clusterSettings(input: PlanInput, config: Config): Settings {
  const { answers, origin, record, server } = input
  const address = findOwnAddress(input)
  if (answers.cluster === undefined || address === undefined) return {}
  const { balancers } = answers.cluster
  const url = `http://${address}:${NODE_PORT}`
  // Any local account can send a proxy's headers, so a node without nginx does not trust its own server.
  const hasNginx = origin.kind !== 'join' && answers.certificate !== undefined
  const replaced = record?.answers.cluster?.balancers.filter((proxy) => !balancers.includes(proxy))
  const proxies = config.server.trusted_proxies.filter(
    (proxy) => (hasNginx || !LOOPBACK.test(proxy)) && !replaced?.includes(proxy),
  )
  if (origin.kind === 'join') {
    const name = config.node.name === undefined ? {} : { name: server.hostname }
    return { server: { trusted_proxies: proxies }, node: { url, ...name } }
  }
  const homes = config.accounts.uids === undefined ? answers.homes : config.accounts.homes
  return {
    cluster: { enabled: true },
    server: {
      host: '0.0.0.0',
      ...(balancers.length > 0 && { trusted_proxies: [...new Set([...proxies, ...balancers])] }),
    },
    node: { url },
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
  const socket = `# systemd admits only these addresses. Sessions reach the node on the loopback interface.
[Socket]
ListenStream=
ListenStream=0.0.0.0:${NODE_PORT}
IPAddressDeny=any
IPAddressAllow=${['localhost', network, ...balancers].join(' ')}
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
        context.record?.steps['configuration']?.isDone === true && {
          ...write(PATHS.config, configText, findReaders(server, PATHS.config)),
          existing: 'replace',
          isEdited: !isUnedited(context, PATHS.config),
        },
        write(`${PATHS.units}/atelier.socket.d/port.conf`, socket),
      ],
    }),
  }
}

function findConflicts(context: StepContext, network: string) {
  const { config, server } = context
  const url = findRemoteUrl(context)
  const gossip = config.gossip.port
  const holder = hasBegun(context, 'services') ? undefined : server.listener(gossip, 'udp')
  const hasOwnPorts =
    config.server.port !== NODE_PORT ||
    config.server.certificate_file !== undefined ||
    config.peer.port !== undefined
  return [
    findOwnAddress(context) === undefined &&
      `This server has no address in ${network}. Its addresses are: ${server.addresses.join(', ')}.`,
    url !== undefined &&
      isLoopbackUrl(url) &&
      'Other servers cannot reach the database at a loopback address. Put an address of the network into its URL.',
    holder !== undefined &&
      `UDP port ${gossip} is used by ${holder}, but nodes need it for gossip.`,
    hasOwnPorts &&
      'Setup forms only clusters with plain HTTP on the default port. With server.port, server.certificate_file or peer.port, add nodes by hand.',
  ]
}
