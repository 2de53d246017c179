import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startBalancer } from '../../fixtures/network/balancers.ts'
import { heldSocket } from '../../fixtures/network/held-socket.ts'
import { network } from '../../fixtures/network/network.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import {
  type ReplicatedDatabase,
  replicatedDatabase,
  socketOf,
  urlThrough,
} from '../../fixtures/postgres/replicated-database.ts'
import type { Recorder } from '../history.ts'
import { RUN } from './fixture-scope.ts'
import type { Home } from './homes.ts'
import { Server, type Version } from './server.ts'
import { recordLoad, Witness } from './witness.ts'

export const ADMINISTRATOR = 'ops'

/** Servers behind HAProxy, with Postgres and its standby, and the homes of the users. */
export interface Site {
  readonly servers: readonly Server[]
  readonly database: ReplicatedDatabase
  readonly homes: ReadonlyMap<string, Home>
  readonly witness: Witness
  /** The URL of the balancer. */
  readonly address: string
  /** The IP addresses of the servers, of `database` and of `balancer`. */
  readonly addresses: Readonly<Record<string, string>>
  /** The secret with which requests name their user, as an authenticating proxy does. */
  readonly secret: string
  /** Returns the version that is under test. */
  readonly current: (server: Server) => Version
}

/** What a scenario adds to the site. */
export type Equipment = Pick<Site, 'homes'> & Pick<Version, 'settings'>

interface SiteOptions {
  readonly names: readonly string[]
  /** `own` is the address at which the servers reach the run's own process. */
  readonly equip: (deps: { own: string; witness: Witness }) => Promise<Equipment>
  /** An empty folder that every account can enter. */
  readonly root: string
  readonly program: string
  /** The main file of a release with which the servers begin. */
  readonly release: string | undefined
  readonly recorder: Recorder
}

/** Builds the site and starts its servers. Only for the namespaces of sandbox.sh, because it removes nothing. */
export async function startSite({
  root,
  names,
  equip,
  program,
  release,
  recorder,
}: SiteOptions): Promise<Site> {
  const { own, hosts } = network(RUN, names.length + 1)
  const witness = new Witness(join(root, 'witness'), recorder)
  witness.start()
  const { homes, settings } = await equip({ own, witness })
  const database = await replicatedDatabase(RUN, 'empty')
  const relays = await Promise.all(
    database.servers.map((server) => tcpRelay(RUN, { host: own, to: socketOf(server) })),
  )
  const secret = randomBytes(16).toString('hex')
  const shared = await sharedSettings(root, settings, { secret, from: `${own}/24` })
  const servers: Server[] = []
  for (const [at, name] of names.entries()) {
    const host = hosts[at]
    if (host === undefined) throw new Error(`${name} has no host`)
    const socket = await heldSocket(RUN, host)
    servers.push(new Server({ name, host, socket, directory: join(root, name), recorder }))
  }
  const versionFor = (main: string, count: number) => (server: Server) => {
    const url = `${urlThrough(database.primary, relays.slice(0, count))}?application_name=${server.name}`
    return { program: main, settings: { ...shared, database: { url } } }
  }
  const current = versionFor(program, relays.length)
  // The releases know only one host in database.url.
  const first = release === undefined ? current : versionFor(release, 1)
  for (const server of servers) await server.boot(first(server))
  const services = servers.flatMap(({ node, launcher }) => [node, launcher])
  recordLoad(recorder, () => [process.pid, ...services.flatMap(({ pid }) => pid ?? [])])
  const front = hosts.at(-1)
  const places = servers.map(({ place }) => place)
  const address = await startBalancer(RUN, 'haproxy', places, { on: front })
  const addresses = {
    ...Object.fromEntries(servers.map(({ name, host }) => [name, host.address])),
    database: own,
    balancer: front?.address ?? '',
  }
  return { servers, database, homes, witness, address, addresses, secret, current }
}

async function sharedSettings(
  root: string,
  settings: Version['settings'],
  proxy: { readonly secret: string; readonly from: string },
): Promise<Version['settings']> {
  const keyFile = join(root, 'cluster.key')
  await writeFile(keyFile, randomBytes(32).toString('base64'), { mode: 0o600 })
  return {
    ...settings,
    launcher: { private_ports: 'apps', ...settings['launcher'] },
    cluster: { enabled: true, key_file: keyFile, ...settings['cluster'] },
    auth: {
      method: 'proxied',
      proxied_from: [proxy.from],
      proxied_secret: proxy.secret,
      admin_group: ADMINISTRATOR,
    },
    // All users have one address, and the checks of revoked tokens count as failed sign-ins.
    api: { requests_per_minute: 1_000_000, sign_ins_per_minute: 100_000 },
  }
}
