import { readFileSync } from 'node:fs'
import { rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { commandOn } from '../fixtures/network/network.ts'
import { LISTENERS } from '../fixtures/network/sick-listeners.ts'
import { configure, sql } from '../fixtures/postgres/replicated-database.ts'
import { until } from '../fixtures/until.ts'
import type { Recorder } from './history.ts'
import type { Fault, FaultKind, Storm } from './plan.ts'
import { listProcesses, signal } from './site/processes.ts'
import type { Server } from './site/server.ts'
import type { Site } from './site/site.ts'
import type { Client } from './users/client.ts'

/** How long a failover leaves the nodes without a primary, in ms. */
const WITHOUT_PRIMARY_MS = 2000

interface FaultDeps {
  readonly site: Site
  readonly recorder: Recorder
  readonly administrator: Client
}

/** A fault while it happens. */
interface Scene extends FaultDeps {
  readonly id: number
  readonly fault: Fault
  /** The target. Throws for faults of the database and of homes. */
  readonly server: Server
  /** Waits for as long as the fault lasts. */
  readonly lasting: () => Promise<void>
}

/** Each function causes a fault, and resolves when it has ended. */
const FAULTS: Readonly<Record<FaultKind, (scene: Scene) => Promise<void>>> = {
  'kill-node': ({ server, lasting }) => server.node.whileDown(lasting),
  'kill-launcher': ({ server, lasting }) => server.launcher.whileDown(lasting),
  'kill-plugin': async ({ server }) => signal(server.plugins(), 'SIGKILL'),
  async 'kill-postgres'({ site: { database }, lasting }) {
    await database.primary.kill()
    await lasting()
    await database.primary.start()
  },
  'kill-server': killServer,
  'pause-node': ({ server, lasting }) => paused([server.node.pid], lasting),
  'pause-launcher': ({ server, lasting }) => paused([server.launcher.pid], lasting),
  'pause-plugin': ({ server, lasting }) => paused(server.plugins(), lasting),
  'pause-postgres'({ site, lasting }) {
    const pid = postmasterOf(site)
    // The postmaster first, so that it starts no further backend.
    const backends = () => listProcesses().filter(({ parent }) => parent === pid)
    return paused([pid], () =>
      paused(
        backends().map((each) => each.pid),
        lasting,
      ),
    )
  },
  async failover({ site: { database }, lasting }) {
    await database.lag()
    await lasting()
    await database.primary.kill()
    await delay(WITHOUT_PRIMARY_MS)
    await database.promote()
  },
  cut,
  isolation: cut,
  'one-way-cut': cut,
  loss(scene) {
    const some = `iifname eth0 numgen random mod 100 < ${scene.fault.amount} drop`
    return dropping(scene, { in: some, out: some.replace('iifname', 'oifname') })
  },
  async 'deaf-listener'({ site, server, lasting }) {
    // A database that does not answer has no listeners.
    const asked = sql(site.database.primary, LISTENERS.replace('$1', `'${server.name}'`))
    const rows = await asked.catch(() => [])
    await paused(
      rows.map(({ pid }) => Number(pid)),
      lasting,
    )
  },
  async 'wrong-clock'({ server, fault, lasting }) {
    server.setClock(fault.amount ?? 0)
    await lasting()
    server.setClock(0)
    await delay(1000)
  },
  async 'full-disk'({ server, lasting }) {
    const file = join(server.directory, 'filler')
    await execa('dd', ['if=/dev/zero', `of=${file}`, 'bs=1M'], { reject: false })
    await lasting()
    await rm(file)
  },
  'stalled-home': ({ site, fault, lasting }) =>
    paused([site.homes.get(fault.target)?.pid], lasting),
  async 'missing-homes'({ server, lasting }) {
    await rm(server.homeMarker)
    await lasting()
    await writeFile(server.homeMarker, '')
  },
  // No check of a node notices this fault. site/ide.sh reads the file.
  async 'broken-ide'({ server, lasting }) {
    await writeFile(`${server.directory}.broken`, '')
    await lasting()
    await rm(`${server.directory}.broken`)
  },
  async drain({ administrator, server: { name }, lasting }) {
    const ask = (action: 'drain' | 'undrain') =>
      administrator.change({ action, target: name }, 'POST', `/nodes/${name}/${action}`)
    await ask('drain')
    await lasting()
    await ask('undrain')
  },
  deadline: (scene) => withDeadline(scene, 'drain'),
  retirement: (scene) => withDeadline(scene, 'retire'),
  async 'read-only-postgres'({ site: { database }, lasting }) {
    await configure(database.primary, 'default_transaction_read_only', 'on')
    await lasting()
    await configure(database.primary, 'default_transaction_read_only', 'off')
  },
  upgrade: ({ site, server }) => server.upgrade(site.current(server)),
}

/** Causes the faults of storms and records them. */
export class Faults {
  readonly #deps: FaultDeps
  /** The last fault of each resource. The next one waits for it, because it would undo it. */
  readonly #last = new Map<string, Promise<void>>()
  #count = 0

  constructor(deps: FaultDeps) {
    this.#deps = deps
  }

  /** Resolves when all faults of the storm have ended. */
  async cause(storm: Storm): Promise<void> {
    await Promise.all(
      storm.map(async (fault) => {
        await delay(fault.after)
        const resource = fault.target === 'database' ? 'database' : `${fault.kind} ${fault.target}`
        const turn = Promise.resolve(this.#last.get(resource)).then(() => this.#cause(fault))
        // A new standby is no part of the fault, so the calm does not wait for it.
        const rebuild = () => this.#deps.site.database.rebuildStandby()
        this.#last.set(resource, fault.kind === 'failover' ? turn.then(rebuild) : turn)
        await turn
      }),
    )
  }

  async #cause(fault: Fault): Promise<void> {
    const { site, recorder } = this.#deps
    const id = ++this.#count
    recorder.add('fault-began', { id, fault })
    await FAULTS[fault.kind]({
      ...this.#deps,
      id,
      fault,
      lasting: () => delay(fault.lasts),
      get server() {
        const server = site.servers.find(({ name }) => name === fault.target)
        if (server === undefined) throw new Error(`${fault.target} is no server`)
        return server
      },
    })
    recorder.add('fault-ended', { id })
  }
}

/** Drains or retires a node with a deadline after a third of the fault, and then undrains it. */
async function withDeadline(
  { administrator, server: { name }, fault, lasting }: Scene,
  how: 'drain' | 'retire',
): Promise<void> {
  const path = `/nodes/${name}`
  const body = { deadline: new Date(Date.now() + fault.lasts / 3).toISOString(), reason: 'Chaos' }
  await administrator.change({ action: 'drain', target: name }, 'POST', `${path}/${how}`, { body })
  await lasting()
  await administrator.change({ action: 'undrain', target: name }, 'POST', `${path}/undrain`)
}

/** Ends all processes of a server at once, as a power failure does. Its disk keeps its files. */
async function killServer({ server, site, lasting }: Scene): Promise<void> {
  const pids = () => server.processes().map(({ pid }) => pid)
  server.host.unplug()
  // Paused first, so that no process sees the end of another one.
  signal(pids(), 'SIGSTOP')
  const down = async () => {
    await until(() => {
      signal(pids(), 'SIGKILL')
      return pids().length === 0
    })
    // Otherwise the kernel would still send what the processes had written, such as a statement for the database.
    await execa('env', commandOn(server.host, ['ss', '--kill', '--tcp', 'state', 'connected']))
    site.witness.look()
    await lasting()
    server.host.plug()
  }
  await server.node.whileDown(() => server.launcher.whileDown(down))
}

async function paused(
  pids: readonly (number | undefined)[],
  lasting: () => Promise<void>,
): Promise<void> {
  signal(pids, 'SIGSTOP')
  await lasting()
  signal(pids, 'SIGCONT')
}

function cut(scene: Scene): Promise<void> {
  const { peers = [], direction } = scene.fault
  const addresses = `{ ${peers.map((peer) => scene.site.addresses[peer]).join(', ')} }`
  return dropping(scene, {
    in: direction === 'out' ? '' : `ip saddr ${addresses} drop`,
    out: direction === 'in' ? '' : `ip daddr ${addresses} drop`,
  })
}

/** Applies firewall rules in the server's namespace. Each fault has its own table, so that it ends alone. */
async function dropping(
  { id, server, lasting }: Scene,
  rules: { readonly in: string; readonly out: string },
): Promise<void> {
  const [program = '', ...args] = commandOn(server.host, ['nft', '-f', '-'])
  const table = `table inet fault${id}`
  const chain = (hook: string, rule: string) =>
    `chain ${hook} {\ntype filter hook ${hook} priority 0\n${rule}\n}`
  const chains = [chain('input', rules.in), chain('output', rules.out)]
  await execa(program, args, { input: `${table} {\n${chains.join('\n')}\n}\n` })
  await lasting()
  await execa(program, args, { input: `delete ${table}\n` })
}

function postmasterOf({ database }: Site): number {
  const file = join(dirname(database.primary.connection.host), 'data/postmaster.pid')
  return Number.parseInt(readFileSync(file, 'utf8'), 10)
}
