import { randomInt } from 'node:crypto'
import { errorMessage } from '../../../errors.ts'
import type { Log } from '../../../log.ts'
import type { Task } from '../../../system/task.ts'
import { type Job, type JobSpec, PRIVATE_PORT_VARIABLE } from '../job.ts'
import { invalidRequest } from '../plugin-error.ts'
import { Semaphore } from '../../../system/semaphore.ts'
import type { FirewallTable } from './firewall-table.ts'
import { chainsFor } from './rules.ts'

/** Linux by default gives these ports to no program, so the rule of an ended app disturbs none. */
const APP_PORTS = Array.from({ length: 4536 }, (_, at) => 61_000 + at)
const PORT_TAG = 'private-port:'
/** A plugin that has not answered a submission may still start the job within this time, in ms. */
const LATE_START_MS = 300_000
const TRUSTED_CACHE_MS = 10_000

type Scope = 'none' | 'apps' | 'all'
type Claim = Pick<Job, 'user' | 'tags'>

export interface PrivatePortsOptions {
  /** The value of `launcher.private_ports`, or its default. */
  readonly scope: () => Scope
  /** Returns whether this cluster refuses a job whose ports stay open. */
  readonly isRequired: (cluster: string) => boolean
  /** The Launcher clusters that run their jobs on this host. */
  readonly clusters: readonly string[]
  /** Returns the uids that may connect to every port. */
  readonly trusted: () => Promise<readonly number[]>
  readonly table: Pick<FirewallTable, 'set' | 'check'>
  readonly uidOf: (user: string) => Promise<number | undefined>
  readonly listeningPorts: () => readonly number[]
}

interface PrivatePortsDeps extends PrivatePortsOptions {
  readonly liveJobs: (cluster: string) => Promise<readonly Claim[]>
  readonly log: Log
}

/** Closes the ports of jobs to other accounts. The rules follow from the live jobs, so a new Launcher needs no other state. */
export class PrivatePorts implements Task {
  readonly name = 'private-ports'
  readonly period = 2000
  readonly #deps: PrivatePortsDeps
  readonly #changes = new Semaphore({ atOnce: 1 })
  readonly #starting = new Set<Claim>()
  /** Cached, so that an outage of the name service opens no port. */
  readonly #uids = new Map<string, number | undefined>()
  /** Undefined until the plugins have listed their jobs. */
  #chains: string | undefined
  #trusted: { readonly uids: readonly number[]; readonly at: number } | undefined

  constructor(deps: PrivatePortsDeps) {
    this.#deps = deps
  }

  /** Removes the rules of ended jobs, and restores those that another program has removed. */
  async run(): Promise<void> {
    const { scope, table } = this.#deps
    if (this.#chains === '' && scope() === 'apps') return
    await this.#changes.take(async () => {
      const claims = await this.#claims().catch(() => undefined)
      if (claims !== undefined) await this.#protect(claims)
      else if (this.#chains !== undefined) await table.set(this.#chains)
    })
  }

  /** Protects the ports of a job, and then starts it. If that is impossible, `isRequired` decides whether the job starts. */
  async submit<T>(
    cluster: string,
    spec: JobSpec,
    start: (spec: JobSpec) => Promise<T>,
  ): Promise<T> {
    const scope = this.#deps.clusters.includes(cluster) ? this.#deps.scope() : 'none'
    if (scope === 'none' || (scope === 'apps' && !wantsPort(spec))) return start(spec)
    this.#uids.set(spec.user, (await this.#deps.uidOf(spec.user)) ?? this.#uids.get(spec.user))
    const claimed = await this.#changes.take(() => this.#claim(cluster, spec))
    try {
      const job = await start(claimed)
      this.#starting.delete(claimed)
      return job
    } catch (error) {
      setTimeout(() => this.#starting.delete(claimed), LATE_START_MS).unref()
      throw error
    }
  }

  /** Returns why this host cannot protect ports, or null. */
  async problem(): Promise<string | null> {
    return findPortsProblem(this.#deps.table, this.#deps.scope())
  }

  async #claim(cluster: string, spec: JobSpec): Promise<JobSpec> {
    const others = await this.#claims()
    try {
      const claimed = wantsPort(spec) ? withPort(spec, this.#freePort(others)) : spec
      await this.#protect([...others, claimed])
      this.#starting.add(claimed)
      return claimed
    } catch (error) {
      this.#deps.log.warn({ err: error }, 'Cannot close the ports of a job to other accounts')
      if (!this.#deps.isRequired(cluster)) return spec
      const text = `This server cannot close your ports to other accounts, as launcher.private_ports demands. ${errorMessage(error)} Please tell an administrator, who sees the choices with: atelier doctor --only private-ports`
      throw invalidRequest(text)
    }
  }

  async #claims(): Promise<readonly Claim[]> {
    const { scope, clusters, liveJobs, uidOf } = this.#deps
    if (scope() === 'none') return []
    // Read before the lists, so that a job that starts meanwhile is in one of the two.
    const starting = [...this.#starting]
    const claims = [...starting, ...(await Promise.all(clusters.map(liveJobs))).flat()].filter(
      (claim) => scope() === 'all' || portsOf(claim).length > 0,
    )
    for (const user of new Set(claims.map((claim) => claim.user))) {
      if (this.#uids.get(user) === undefined) this.#uids.set(user, await uidOf(user))
    }
    return claims
  }

  async #protect(claims: readonly Claim[]): Promise<void> {
    const { scope, table } = this.#deps
    const trusted = await this.#trustedUids()
    // The port of a deleted account is left to root.
    const ports = claims.flatMap((claim) =>
      portsOf(claim).map((port) => [port, this.#uids.get(claim.user) ?? 0] as const),
    )
    const uids = scope() === 'all' ? claims.flatMap(({ user }) => this.#uids.get(user) ?? []) : []
    const owners = uids.filter((uid) => !trusted.includes(uid))
    const chains = chainsFor({ ports: new Map(ports), owners, trusted })
    await table.set(chains)
    this.#chains = scope() === 'none' ? undefined : chains
  }

  /** Cached, because each lookup starts a process. */
  async #trustedUids(): Promise<readonly number[]> {
    const now = performance.now()
    if (this.#trusted === undefined || now - this.#trusted.at > TRUSTED_CACHE_MS)
      this.#trusted = { uids: await this.#deps.trusted(), at: now }
    return this.#trusted.uids
  }

  #freePort(claims: readonly Claim[]): number {
    const taken = new Set([...claims.flatMap(portsOf), ...this.#deps.listeningPorts()])
    const free = APP_PORTS.filter((port) => !taken.has(port))
    const port = free[randomInt(free.length || 1)]
    if (port === undefined) throw new Error(`All ports from ${APP_PORTS[0]} are in use.`)
    return port
  }
}

/** Returns why the kernel or the server cannot protect the ports of this scope, or null. Changes nothing. */
export async function findPortsProblem(
  table: Pick<FirewallTable, 'check'>,
  scope: Scope,
): Promise<string | null> {
  const sample = { ports: new Map([[1, 1]]), owners: scope === 'all' ? [1] : [], trusted: [0] }
  return table.check(chainsFor(sample)).then(() => null, errorMessage)
}

function wantsPort({ environment }: JobSpec): boolean {
  return environment[PRIVATE_PORT_VARIABLE] === ''
}

function withPort(spec: JobSpec, port: number): JobSpec {
  const environment = { ...spec.environment, [PRIVATE_PORT_VARIABLE]: String(port) }
  return { ...spec, environment, tags: [...spec.tags, `${PORT_TAG}${port}`] }
}

function portsOf({ tags }: Claim): number[] {
  return tags.flatMap((tag) => (tag.startsWith(PORT_TAG) ? Number(tag.slice(PORT_TAG.length)) : []))
}
