import { once, setMaxListeners } from 'node:events'
import { mkdirSync } from 'node:fs'
import { readClusterKey } from '../auth/cluster-key.ts'
import { type Config, dataPaths } from '../config.ts'
import { isMultiUser } from '../config/session-users.ts'
import { errorMessage } from '../errors.ts'
import { formatAddress } from './address.ts'
import { Balancer } from './balancer.ts'
import { writeInstance } from './instance-file.ts'
import { nodeIdentity, type NodeIdentity } from './node-identity.ts'
import { ensurePamService } from './pam-service.ts'
import { runUntilStopped } from './run-until-stopped.ts'
import { sessionAccount } from './session-account.ts'
import { newSignInLink } from './sign-in-link.ts'
import type { StartContext, Stops } from './start-context.ts'
import { superviseDatabase } from './supervise-database.ts'
import { superviseLauncher } from './supervise-launcher.ts'
import { type ReadyNode, superviseNode } from './supervise-node.ts'
import { join } from 'node:path'
import { createServer, type Server } from 'node:net'
import { ownCommand } from '../system/own-command.ts'

/** The address for services that only this machine may reach. */
const LOOPBACK = '127.0.0.1'

/** Returns the configuration of one node in a cluster on one machine. `config` is the configuration of the cluster. */
export function clusterNodeConfig(
  config: Config,
  { name, port }: { readonly name: string; readonly port: number },
): Config {
  const { clusterKey, ides } = dataPaths(config)
  return {
    ...config,
    server: {
      ...config.server,
      host: LOOPBACK,
      port,
      redirect_port: undefined,
      // All clients come through the balancer on this machine, which forwards headers unchanged.
      trusted_proxies: config.server.host === LOOPBACK ? config.server.trusted_proxies : [],
    },
    data: { directory: join(config.data.directory, name) },
    node: { ...config.node, name, url: `http://${LOOPBACK}:${port}` },
    cluster: { ...config.cluster, enabled: true, key_file: clusterKey },
    gossip: { ...config.gossip, host: LOOPBACK, port: 0 },
    ides: { ...config.ides, directory: ides },
  }
}

/**
 * Runs a cluster on one machine until `signal`, for developers and demos: one database, `count` nodes with a Launcher
 * and data directory each, and a balancer at server.host and server.port. Sessions survive it. If the start fails, it
 * stops everything and throws.
 */
export async function startCluster(context: StartContext, count: number): Promise<void> {
  const { live, log } = context
  // Every node adds a listener to this signal.
  setMaxListeners(0, context.signal)
  await runUntilStopped(context, async (stops) => {
    ensurePamService(context)
    const user = await sessionAccount(context)
    const withUser = () => ({ ...live.config, launcher: { ...live.config.launcher, user } })
    const identity = await nodeIdentity(context, withUser())
    // Creates the key before the nodes start, because they all use it.
    readClusterKey(dataPaths(live.config).clusterKey, live.config.node.user)
    const { host, port } = live.config.server
    const [any = 0, ...ports] = await freePorts(LOOPBACK, count + 1, port)
    const balancer = new Balancer({
      targets: ports.map((each) => ({ host: LOOPBACK, port: each })),
    })
    // The balancer starts first, to report a taken port at once, and stops last, because the nodes' last responses go
    // through it.
    const own = await balancer.listen({ host, port: port === 0 ? any : port })
    const address = formatAddress(host, own.port)
    stops.push(() => balancer.stop())
    const url = await superviseDatabase(context, stops)
    const config = () => ({ ...withUser(), database: { url: live.config.database.url ?? url } })
    await runNodes(ports, config, { context, stops, identity })
    if (context.signal.aborted) return
    writeInstance(config(), { address, databaseUrl: url, user })
    await sayReady(context, config(), address)
    context.onReady(config()).catch((error: unknown) => {
      log.error({ err: error }, 'cannot install the missing IDEs')
    })
  })
}

async function runNodes(
  ports: readonly number[],
  config: () => Config,
  deps: {
    readonly context: StartContext
    readonly stops: Stops
    readonly identity: NodeIdentity | undefined
  },
): Promise<void> {
  const { context, stops, identity } = deps
  const stopNodes: Stops = []
  const stopLaunchers: Stops = []
  for (const together of [stopLaunchers, stopNodes]) {
    stops.push(async () => void (await Promise.all(together.map((stop) => stop()))))
  }
  const run = async (port: number, index: number) => {
    const name = `node-${index + 1}`
    const own = () => clusterNodeConfig(config(), { name, port })
    mkdirSync(own().data.directory, { recursive: true, mode: 0o755 })
    superviseLauncher(own, { context, stops: stopLaunchers })
    await superviseNode(own, {
      context,
      stops: stopNodes,
      identity,
      onReady: (node) => sayNode(context, name, node),
    }).catch((error: unknown) => {
      throw new Error(`${name}: ${errorMessage(error)}`, {
        cause: error,
      })
    })
  }
  const [first = 0, ...others] = ports
  context.print('Starting the nodes …')
  // The first node migrates the database and creates the cluster.
  await run(first, 0)
  await Promise.all(others.map((port, index) => run(port, index + 1)))
}

function sayNode({ print }: StartContext, name: string, { port, pid, isFirst }: ReadyNode): void {
  const address = formatAddress(LOOPBACK, port)
  const how = isFirst ? 'is ready' : 'has restarted'
  print(`  ${name} ${how} at ${address}, process ${pid}`, { node: name, address, pid })
}

async function sayReady(
  { print, log }: StartContext,
  config: Config,
  address: string,
): Promise<void> {
  const directory = `--set data.directory=${config.data.directory}`
  if (isMultiUser(config)) {
    print(`Atelier is ready at ${address}`, { address })
  } else {
    const link = await newSignInLink(config, log)
    print(`Atelier is ready at ${address}  Sign in once with: ${link}`, {
      address,
      signInLink: link,
    })
  }
  print(`To test failover, kill one of these processes with "kill -9", and check the others with:
  ${ownCommand(`node list ${directory}`)}
  ${ownCommand(`node drain node-2 ${directory}`)}`)
}

/** Returns different free ports of `host`. It prefers the ports from `preferred` upwards. 0 means no preference. */
export async function freePorts(
  host: string,
  count: number,
  preferred: number,
): Promise<readonly number[]> {
  // Holds all ports until the end, so that it finds each port only once.
  const held: Server[] = []
  try {
    for (let index = 0; index < count; index++) {
      const wanted = preferred === 0 ? 0 : preferred + index
      held.push(await hold(host, wanted).catch(() => hold(host, 0)))
    }
    return held.map(portOf)
  } finally {
    for (const server of held) server.close()
    await Promise.all(held.map((server) => once(server, 'close')))
  }
}

async function hold(host: string, port: number): Promise<Server> {
  const server = createServer()
  server.listen({ host, port: port > 65_535 ? 0 : port })
  await once(server, 'listening')
  return server
}

function portOf(server: Server): number {
  const address = server.address()
  if (address === null || typeof address === 'string') throw new Error('no TCP address')
  return address.port
}
