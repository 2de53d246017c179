import { AtelierError } from '../../errors.ts'
import type { Profiles } from '../../sessions/grants.ts'
import type { Limits } from '../../sessions/limits.ts'
import { readHead, type UserFiles } from '../read-script.ts'
import type { JobRequest } from '../workbench-job.ts'
import { type BatchPlan, planElsewhere, planOnSlurm } from './batch-plan.ts'
import { HEAD_BYTES } from './directives.ts'

/** How long reading may take, in ms. On Slurm the job depends on it. Elsewhere the job runs, and says itself what is wrong. */
const PATIENCE_MS = { slurm: 20_000, elsewhere: 5000 } as const

interface BatchScriptsParts {
  readonly userFiles: UserFiles
  readonly userLimits: Pick<Limits, 'of'>
  readonly profiles: Pick<Profiles, 'list'>
  /** The configured Launcher clusters, by name. */
  readonly clusters: Readonly<Record<string, { readonly type: string }>>
}

/** A request with the cluster that it will run in. */
type PlacedRequest = JobRequest & { readonly user: string }

/**
 * Reads the `#SBATCH` lines of scripts, as their users. sbatch never sees a user's script, so only the options that Atelier has
 * checked reach Slurm, whatever happens to the file afterwards.
 */
export class BatchScripts {
  readonly #parts: BatchScriptsParts

  constructor(parts: BatchScriptsParts) {
    this.#parts = parts
  }

  /** Returns what the directives of a script would do in the request's cluster; undefined if it has none or cannot be read. */
  async plan(request: PlacedRequest): Promise<BatchPlan | undefined> {
    const { userFiles, userLimits, profiles } = this.#parts
    const { user, script, cluster } = request
    if (script === null || request.kind === 'notebook' || request.kind === 'report')
      return undefined
    const isSlurm = this.#isSlurm(cluster)
    const patience = isSlurm ? PATIENCE_MS.slurm : PATIENCE_MS.elsewhere
    const read = await readHead(userFiles, { user, path: script, bytes: HEAD_BYTES, patience })
    if (read.kind === 'unknown' && isSlurm) {
      return { changes: { batch: { directives: [], isUnread: true } } }
    }
    if (read.kind !== 'read') return undefined
    if (!isSlurm) return planElsewhere(read.head)
    const [limits, offered] = await Promise.all([userLimits.of(user), profiles.list(user)])
    return planOnSlurm(read.head, { ...request, script }, { cluster, limits, offered })
  }

  /** Returns the changes of a job on Slurm by its script. Throws BAD_REQUEST with each directive that is refused. */
  async changesOnSlurm(request: PlacedRequest): Promise<BatchPlan['changes'] | undefined> {
    const plan = this.#isSlurm(request.cluster) ? await this.plan(request) : undefined
    const refused = (plan?.changes.batch.directives ?? [])
      .filter(({ effect }) => effect === 'refused')
      .map(({ line, text, reason }) => `Line ${line}, ${text}: ${reason}`)
    if (refused.length > 0) throw new AtelierError('BAD_REQUEST', `script: ${refused.join(' ')}`)
    return plan?.changes
  }

  /** Returns the changes of a job on Atelier's own servers. Throws BAD_REQUEST if its script does not exist for its user. */
  async changesHere({
    user,
    script,
    cluster,
  }: PlacedRequest): Promise<BatchPlan['changes'] | undefined> {
    // Other clusters may have other files.
    if (script === null || cluster !== null) return undefined
    const wanted = { user, path: script, bytes: HEAD_BYTES, patience: PATIENCE_MS.elsewhere }
    const read = await readHead(this.#parts.userFiles, wanted)
    if (read.kind === 'missing') throw new AtelierError('BAD_REQUEST', `script: ${read.message}`)
    return read.kind === 'read' ? planElsewhere(read.head)?.changes : undefined
  }

  #isSlurm(cluster: string | null): cluster is string {
    return cluster !== null && this.#parts.clusters[cluster]?.type === 'slurm'
  }
}
