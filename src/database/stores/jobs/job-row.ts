import type { JobChanges, NewJob } from '../../../jobs/job-store.ts'
import type { JobLinks, WorkbenchJob } from '../../../jobs/workbench-job.ts'
import { storable } from '../../storable-text.ts'
import { toAssignments, type Columns } from '../columns.ts'

/** A row of the table `atelier.jobs` as `pg` reads it. Eight-byte integers are strings. */
export type JobRow = Columns<
  Omit<WorkbenchJob, 'once' | 'standsAside' | 'peakMemoryBytes' | 'outputBytes'>
> & {
  readonly stands_aside: boolean
  readonly peak_memory_bytes: string | null
  readonly output_bytes: string | null
  readonly idempotency_key: string | null
  readonly idempotency_fingerprint: string | null
}

export function toJob(row: JobRow): WorkbenchJob {
  return {
    id: row.id,
    user: row.user_name,
    name: row.name,
    kind: row.kind,
    script: row.script,
    command: row.command,
    args: row.args,
    environment: row.environment,
    python: row.python,
    ...(row.kept_environment != null && { keptEnvironment: row.kept_environment }),
    ...(row.follows_first_line && { followsFirstLine: true }),
    ...(row.kernel != null && { kernel: row.kernel }),
    r: row.r,
    cluster: row.cluster,
    options: row.options,
    profile: row.profile,
    limits: row.limits,
    ...(row.batch != null && { batch: row.batch }),
    ...(row.text_digest != null && { textDigest: row.text_digest }),
    ...(row.image_digest != null && { imageDigest: row.image_digest }),
    webhook: row.webhook,
    ...(row.notify != null && { notify: row.notify }),
    ...(row.results != null && { results: row.results }),
    ...(row.retries != null && { retries: row.retries }),
    ...(row.requests_limits && { requestsLimits: true }),
    ...toLinks(row),
    schedule: row.schedule,
    tick: row.tick,
    ...(row.idempotency_key != null && {
      once: { key: row.idempotency_key, fingerprint: row.idempotency_fingerprint ?? '' },
    }),
    session: row.session,
    node: row.node,
    epoch: row.epoch,
    ...(row.failed_on != null && { failedOn: row.failed_on }),
    version: row.version,
    desired: row.desired,
    ...(row.is_stopped_by_owner && { isStoppedByOwner: true }),
    ...(row.is_stopped_by_limit && { isStoppedByLimit: true }),
    state: row.state,
    reason: row.reason,
    ...(row.warnings != null && { warnings: row.warnings }),
    ...(row.stands_aside && row.submitted_at === null && { standsAside: true }),
    ...(row.lacks && row.submitted_at === null && { lacks: row.lacks }),
    ...(row.not_before != null && { notBefore: row.not_before }),
    ...(row.retry_job != null && { retryJob: row.retry_job }),
    host: row.host,
    workingDirectory: row.working_directory,
    submittedAt: row.submitted_at,
    jobId: row.job_id,
    ...(row.cluster_job_id != null && { clusterJobId: row.cluster_job_id }),
    ...(row.tasks != null && { tasks: row.tasks }),
    exitCode: row.exit_code,
    createdAt: row.created_at,
    stateAt: row.state_at,
    startedAt: row.started_at,
    endedAt: row.ended_at,
    cpuSeconds: row.cpu_seconds,
    peakMemoryBytes: toNumber(row.peak_memory_bytes),
    ...(row.is_peak_exact && { isPeakExact: true }),
    outputBytes: toNumber(row.output_bytes),
    outputRemovedAt: row.output_removed_at,
  }
}

function toLinks(row: JobRow): JobLinks {
  return {
    ...(row.parent != null && { parent: row.parent }),
    ...(row.sweep != null && { sweep: row.sweep }),
    ...(row.sweep_row != null && { sweepRow: row.sweep_row }),
    ...(row.after != null && { after: row.after }),
    ...(row.repeats != null && { repeats: row.repeats }),
    ...(row.first_job != null && { firstJob: row.first_job }),
    ...(row.attempt != null && { attempt: row.attempt }),
  }
}

function toNumber(text: string | null): number | null {
  return text === null ? null : Number(text)
}

const COLUMNS = {
  desired: 'desired',
  isStoppedByOwner: 'is_stopped_by_owner',
  isStoppedByLimit: 'is_stopped_by_limit',
  lacks: 'lacks',
  state: 'state',
  reason: 'reason',
  warnings: 'warnings',
  submittedAt: 'submitted_at',
  standsAside: 'stands_aside',
  jobId: 'job_id',
  clusterJobId: 'cluster_job_id',
  tasks: 'tasks',
  host: 'host',
  exitCode: 'exit_code',
  startedAt: 'started_at',
  endedAt: 'ended_at',
  cpuSeconds: 'cpu_seconds',
  peakMemoryBytes: 'peak_memory_bytes',
  isPeakExact: 'is_peak_exact',
  outputBytes: 'output_bytes',
  outputRemovedAt: 'output_removed_at',
} as const satisfies Record<keyof JobChanges, keyof JobRow>

/** Like `toAssignments`, for the changes of a job. */
export function jobAssignments(changes: JobChanges, first: number) {
  // pg would send a list as an array of Postgres.
  const tasks = changes.tasks && JSON.stringify(changes.tasks)
  const warnings = changes.warnings && JSON.stringify(changes.warnings)
  return toAssignments(COLUMNS, { ...changes, tasks, warnings }, first)
}

/** Returns the values of a new row by column, with their SQL types. */
export function newJobColumns(
  job: NewJob,
  marks: { readonly key: string | null; readonly fingerprint: string | null },
): readonly {
  readonly name: keyof JobRow
  readonly type: string
  readonly value: unknown
}[] {
  const texts = {
    id: job.id,
    user_name: job.user,
    name: job.name,
    kind: job.kind,
    script: job.script,
    command: job.command,
    working_directory: job.workingDirectory,
    python: job.python,
    kept_environment: job.keptEnvironment ?? null,
    kernel: job.kernel ?? null,
    r: job.r,
    cluster: job.cluster,
    profile: job.profile,
    text_digest: job.textDigest ?? null,
    image_digest: job.imageDigest ?? null,
    webhook: job.webhook,
    schedule: job.schedule,
    session: job.session,
    node: job.node,
    parent: job.parent ?? null,
    sweep: job.sweep ?? null,
    repeats: job.repeats ?? null,
    first_job: job.firstJob ?? null,
    idempotency_key: marks.key,
    idempotency_fingerprint: marks.fingerprint,
  }
  const { args, environment, limits, options, batch = null, notify = null, results = null } = job
  return [
    ...columnsOf(texts, 'text'),
    ...columnsOf({ args, environment, limits, options, batch, notify, results }, 'jsonb'),
    ...columnsOf({ sweep_row: job.sweepRow ?? null, after: job.after ?? null }, 'jsonb'),
    ...columnsOf({ retries: job.retries ?? null, attempt: job.attempt ?? null }, 'integer'),
    { name: 'requests_limits', type: 'boolean', value: job.requestsLimits ?? null },
    { name: 'not_before', type: 'timestamptz', value: job.notBefore ?? null },
    { name: 'follows_first_line', type: 'boolean', value: job.followsFirstLine ?? null },
    { name: 'tick', type: 'timestamptz', value: job.tick },
  ]
}

function columnsOf<K extends string>(values: Readonly<Record<K, unknown>>, type: string) {
  return (Object.keys(values) as K[]).map((name) => ({ name, type, value: storable(values[name]) }))
}

/** Returns how many more jobs than one a new job counts for. */
export function furtherTasks({ batch }: Pick<NewJob, 'batch'>): number {
  return (batch?.applied?.array?.tasks ?? 1) - 1
}
