import { AtelierError } from '../../errors.ts'
import type { Profiles } from '../../placement/grants.ts'
import type { Limits } from '../../placement/limits.ts'
import { type BatchPlan, planElsewhere, planOnSlurm } from '../batch/batch-plan.ts'
import { HEAD_BYTES } from '../batch/directives.ts'
import { allowsFallback } from './allow-fallback.ts'
import { type Head, readHead, type UserFiles } from './read-script.ts'
import { bytesToRead, type JobTexts, textToRun } from './submitted-text.ts'
import type { JobRequest, WorkbenchJob } from '../workbench-job.ts'

/**
 * How long reading may take, in ms. A job with directives for Slurm depends on it. Other jobs run their file instead, and a
 * schedule must not hold up the other schedules.
 */
const PATIENCE_MS = { directives: 20_000, user: 10_000, schedule: 2000 } as const

interface SubmittedScriptsDeps {
  readonly userFiles: UserFiles
  readonly texts: Pick<JobTexts, 'store'>
  readonly userLimits: Pick<Limits, 'of'>
  readonly profiles: Pick<Profiles, 'list'>
  /** The configured Launcher clusters, by name. */
  readonly clusters: Readonly<Record<string, { readonly type: string }>>
  readonly patience?: Readonly<Record<keyof typeof PATIENCE_MS, number>>
}

/** A request with the cluster that it will run in. */
type PlacedRequest = JobRequest & { readonly user: string }

/** What submits a job. "Run now" of a schedule counts as `user`. */
export type Submitter = 'user' | 'schedule'

/**
 * Reads scripts at their submission, as their users: the text that will run, and its `#SBATCH` lines. sbatch never reads
 * these lines, so only the options that Atelier has checked reach Slurm.
 */
export class SubmittedScripts {
  readonly #deps: SubmittedScriptsDeps

  constructor(deps: SubmittedScriptsDeps) {
    this.#deps = deps
  }

  /** Returns what the directives of a script would do in the request's cluster; undefined if it has none or cannot be read. */
  async plan(request: PlacedRequest): Promise<BatchPlan | undefined> {
    if (!takesDirectives(request)) return undefined
    return this.#plan(request, await this.#read(request, 'user'))
  }

  /**
   * Stores the text of a request's script, and returns the changes of the job. `sent` is that text if the caller has read it,
   * or a promise if the caller may be reading it.
   *
   * Throws BAD_REQUEST with each directive that is refused, and if a user submits a missing file. Throws LAUNCHER_UNAVAILABLE
   * if a user's batch script would wait in Slurm without its directives.
   */
  async take(
    request: PlacedRequest,
    by: Submitter,
    sent?: Buffer | Promise<Buffer | undefined>,
  ): Promise<Partial<BatchPlan['changes']> & Pick<WorkbenchJob, 'textDigest'>> {
    const read: Head = Buffer.isBuffer(sent)
      ? { kind: 'read', head: sent }
      : await this.#read(request, by, sent)
    const isBatchScript = request.kind === 'shell' && this.#isSlurm(request.cluster)
    if (read.kind === 'unknown' && read.isDown && isBatchScript && by === 'user') {
      throw new AtelierError(
        'LAUNCHER_UNAVAILABLE',
        `Atelier cannot read the #SBATCH lines of ${request.script}, because the Launcher does not respond. Submit the job again in a moment.`,
      )
    }
    // Other clusters may have other files.
    if (read.kind === 'missing' && by === 'user' && request.cluster === null) {
      throw new AtelierError('BAD_REQUEST', `script: ${read.message}`)
    }
    const plan = await this.#plan(request, read)
    const refused = (plan?.changes.batch.directives ?? [])
      .filter(({ effect }) => effect === 'refused')
      .map(({ line, text, reason }) => `Line ${line}, ${text}: ${reason}`)
    if (refused.length > 0) throw new AtelierError('BAD_REQUEST', `script: ${refused.join(' ')}`)
    const text = read.kind === 'read' ? textToRun(request.kind, read.head) : undefined
    return { ...plan?.changes, ...(text && { textDigest: await this.#deps.texts.store(text) }) }
  }

  async #read(
    request: PlacedRequest,
    by: Submitter,
    sent?: Promise<Buffer | undefined>,
  ): Promise<Head> {
    const { user, script, kind, cluster } = request
    const isNeeded = takesDirectives(request) && this.#isSlurm(cluster)
    // On an external cluster, each run of a schedule could start a helper that responds too late.
    if (script === null || (!isNeeded && by === 'schedule' && cluster !== null)) {
      return { kind: 'unknown' }
    }
    return readHead(this.#deps.userFiles, {
      user,
      path: script,
      bytes: bytesToRead(kind),
      patience: (this.#deps.patience ?? PATIENCE_MS)[isNeeded ? 'directives' : by],
      need: isNeeded ? 'work' : 'glance',
      retries: isNeeded,
      sent,
    })
  }

  async #plan(request: PlacedRequest, read: Head): Promise<BatchPlan | undefined> {
    const { userLimits, profiles } = this.#deps
    const { user, script, cluster } = request
    if (script === null || !takesDirectives(request)) return undefined
    const isSlurm = this.#isSlurm(cluster)
    if (read.kind === 'unknown' && isSlurm) {
      return { changes: { batch: { directives: [], isUnread: true } } }
    }
    if (read.kind !== 'read') return undefined
    const head = read.head.subarray(0, HEAD_BYTES)
    if (!isSlurm) return planElsewhere(head, allowsFallback(request.environment))
    const [limits, offered] = await Promise.all([userLimits.of(user), profiles.list(user)])
    return planOnSlurm(head, { ...request, script }, { cluster, limits, offered })
  }

  #isSlurm(cluster: string | null): cluster is string {
    return cluster !== null && this.#deps.clusters[cluster]?.type === 'slurm'
  }
}

function takesDirectives({ kind }: JobRequest): boolean {
  return kind !== 'notebook' && kind !== 'report'
}
