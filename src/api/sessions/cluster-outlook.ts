import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { Run } from '../../launcher/service/job.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'

const time = z.iso.datetime().nullable()

/** The fields of a session or job that only its Launcher cluster knows. */
export const outlookFields = {
  clusterJobId: z
    .string()
    .optional()
    .describe("Its id in its Launcher cluster, such as Slurm's job id; missing if there is none."),
  host: z.string().nullable().describe('The host where it runs, according to the Launcher.'),
  waitsFor: z
    .string()
    .nullable()
    .describe('Why it waits in its queue, as a sentence; null if it does not wait there.'),
  expectedStart: time.describe('When its Launcher cluster expects to start it; null if unknown.'),
  endsAt: time.describe('When its time limit ends it; null if it has none.'),
}

/** What a Launcher cluster knows about a session or job beyond the stored row. */
export interface Outlook {
  readonly host: string | null
  readonly waitsFor: string | null
  readonly expectedStart: string | null
  readonly endsAt: string | null
}

/** A session or job, as far as its outlook depends on it. */
interface ClusterWork {
  /** Null for the default Launcher cluster. */
  readonly cluster: string | null
  readonly jobId: string | null
  readonly state: string
}

/** What plugins may report beyond Posit's fields. */
type JobOutlook = Partial<Record<'waitsFor' | 'expectedStart' | 'endsAt', string>>

interface GivenLimits {
  readonly cpus: number | null
  readonly memoryBytes: number | null
}

interface KnownCluster {
  readonly at: number
  /** By the id of the Launcher job. */
  readonly jobs: ReadonlyMap<string, Outlook>
  /** The limits that the cluster has given to each job. */
  readonly limits: ReadonlyMap<string, GivenLimits>
  /** The ids of the jobs that have started. */
  readonly started: ReadonlySet<string>
}

/** The outlook of work that the Launcher says nothing about. */
export const NO_OUTLOOK: Outlook = {
  host: null,
  waitsFor: null,
  expectedStart: null,
  endsAt: null,
}
const FRESH_MS = 2000
const WAIT_MS = 1000
/** How many unlisted jobs one read asks for, because each may cost a request to the batch system. */
const MAX_UNLISTED = 20
/** The states of sessions and jobs that may wait in their cluster. */
const WAITING = ['Starting', 'Pending']
const UNFINISHED = ['Pending', 'Running', 'Suspended'] as const

/**
 * Keeps what the Launcher clusters say about waiting and running jobs. Every node's Launcher can find
 * all jobs of an external cluster, so each node asks its own.
 */
export class ClusterOutlook {
  readonly #deps
  readonly #clusters = new Map<string | null, KnownCluster>()
  readonly #reading = new Map<string | null, Promise<void>>()

  constructor(deps: {
    readonly launcher: Pick<LauncherClusters, 'find' | 'get'>
    readonly externalClusters: Pick<ExternalClusters, 'has'>
  }) {
    this.#deps = deps
  }

  /** Returns the last known outlook, without waiting. */
  of({ cluster, jobId, state }: ClusterWork): Outlook {
    const known = jobId === null ? undefined : this.#clusters.get(cluster)?.jobs.get(jobId)
    if (known === undefined) return NO_OUTLOOK
    // The work may have started after the cluster was asked.
    return WAITING.includes(state) ? known : { ...known, waitsFor: null, expectedStart: null }
  }

  /** Returns the last known limits, which include the cluster's defaults. */
  limitsOf({ cluster, jobId }: ClusterWork): GivenLimits | undefined {
    return this.#clusters.get(cluster)?.limits.get(jobId ?? '')
  }

  /**
   * Asks the clusters of this work, at most every two seconds unless work has started since then. Waits
   * at most a second, so that a slow cluster delays no page.
   */
  async refresh(work: readonly ClusterWork[]): Promise<void> {
    const names = new Set(work.map(({ cluster }) => cluster))
    // Atelier's own servers start everything at once.
    const stale = [...names].filter(
      (name) => this.#deps.externalClusters.has(name) && !this.#isFresh(name, work),
    )
    if (stale.length === 0) return
    const limit = new AbortController()
    const late = delay(WAIT_MS, undefined, { ref: false, signal: limit.signal }).catch(() => {})
    await Promise.race([Promise.all(stale.map((name) => this.#readOnce(name, work))), late])
    limit.abort()
  }

  #isFresh(cluster: string | null, work: readonly ClusterWork[]): boolean {
    const known = this.#clusters.get(cluster)
    if (known === undefined || performance.now() - known.at >= FRESH_MS) return false
    return work.every(
      ({ cluster: own, jobId, state }) =>
        own !== cluster || jobId === null || WAITING.includes(state) || known.started.has(jobId),
    )
  }

  #readOnce(cluster: string | null, work: readonly ClusterWork[]): Promise<void> {
    const reading =
      this.#reading.get(cluster) ??
      this.#read(cluster, work).finally(() => void this.#reading.delete(cluster))
    this.#reading.set(cluster, reading)
    return reading
  }

  async #read(cluster: string | null, work: readonly ClusterWork[]): Promise<void> {
    const query = { statuses: UNFINISHED, ...(cluster !== null && { cluster }) }
    const found = await this.#deps.launcher.find(query).catch(() => undefined)
    // Without an answer, the last known outlook is better than none.
    if (found === undefined || found.unavailable.length > 0) return
    this.#keep(cluster, found.jobs)
    // A batch system's plugin lists the job of another node only after a request for its id.
    const listed = new Set(found.jobs.map(({ id }) => id))
    const unlisted = work
      .flatMap(({ cluster: own, jobId }) => (own === cluster && jobId !== null ? [jobId] : []))
      .filter((id) => !listed.has(id))
      .slice(0, MAX_UNLISTED)
    const others = await Promise.all(
      unlisted.map((id) => this.#deps.launcher.get(id).catch(() => undefined)),
    )
    this.#keep(cluster, [...found.jobs, ...others.filter((job) => job !== undefined)])
  }

  #keep(cluster: string | null, found: readonly Run[]): void {
    const jobs = new Map(found.map((job) => [job.id, outlookOf(job)]))
    const started = found.filter(({ status }) => status !== 'Pending').map(({ id }) => id)
    const limits = new Map(found.map((job) => [job.id, givenLimits(job)]))
    this.#clusters.set(cluster, { at: performance.now(), jobs, limits, started: new Set(started) })
  }
}

function outlookOf(job: Run & JobOutlook): Outlook {
  const { host, status, statusMessage, waitsFor, expectedStart, endsAt } = job
  const isWaiting = status === 'Pending'
  return {
    host: host || null,
    waitsFor: isWaiting ? waitsFor || statusMessage || null : null,
    expectedStart: isWaiting ? iso(expectedStart) : null,
    endsAt: isWaiting ? null : iso(endsAt),
  }
}

function givenLimits({ resourceLimits = [] }: Run): GivenLimits {
  const amount = (wanted: string, unit: number) => {
    const value = Number(resourceLimits.find(({ type }) => type === wanted)?.value) * unit
    return value > 0 && Number.isFinite(value) ? value : null
  }
  return { cpus: amount('cpuCount', 1), memoryBytes: amount('memory', 1024 * 1024) }
}

/** Plugins are programs of others, so their times may be anything. */
function iso(moment: string | undefined): string | null {
  const ms = Date.parse(moment ?? '')
  return Number.isNaN(ms) ? null : new Date(ms).toISOString()
}
