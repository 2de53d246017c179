import { z } from 'zod'
import {
  isFinalJob,
  JOB_DESIRES,
  JOB_KINDS,
  JOB_STATES,
  type WorkbenchJob,
} from '../../jobs/workbench-job.ts'
import type { Maintenance } from '../../nodes/maintenance/maintenance.ts'
import {
  numberOrNull,
  optionalText,
  textList,
  textOrNull,
  time,
  trueOrMissing,
} from '../response-fields.ts'
import { deadlineResponse, deadlineJson } from '../sessions/session-json.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { resourceOptions } from '../../placement/resource-options.ts'
import { type ClusterOutlook, NO_OUTLOOK, outlookFields } from '../sessions/cluster-outlook.ts'
import { directiveResponse } from './job-directives.ts'
import { plainName } from '../../jobs/requests/job-variables.ts'
import { notifyFields, resultFields } from './job-bodies.ts'
import { sweepCounts, sweepValues } from './sweep-json.ts'
import type { QueuePlace } from '../../jobs/queue/queue-place.ts'
import { withPlace } from '../../jobs/queue/wait-sentences.ts'

export const jobResponse = z
  .object({
    id: z.string(),
    user: z.string().describe('The owner.'),
    name: z.string().describe('The name that the owner gave it.'),
    kind: z.enum(JOB_KINDS),
    script: textOrNull.describe('The script that runs; null for a command.'),
    command: textOrNull.describe('The allowed command that runs; null for a script.'),
    args: textList,
    environmentNames: textList.describe(
      'The names of the environment variables. Their values are never returned.',
    ),
    workingDirectory: textOrNull.describe('Null for the folder of the script.'),
    python: textOrNull.describe('The id of the chosen Python; null for the default.'),
    kernel: z.string().optional().describe('The kernel that was chosen for a notebook.'),
    r: textOrNull.describe('The id of the chosen R; null for the default.'),
    cluster: textOrNull.describe('The Launcher cluster; null for the default one.'),
    options: resourceOptions.nullable(),
    imageDigest: z
      .string()
      .optional()
      .describe('The version of its image; missing without an image, and on external clusters.'),
    profile: textOrNull.describe('The resource profile; null if none applied.'),
    limits: z
      .object({
        cpus: numberOrNull.describe('Number of processors.'),
        memoryBytes: numberOrNull,
      })
      .describe('Resource limits; null means unlimited.'),
    directives: z
      .array(directiveResponse)
      .optional()
      .describe('The #SBATCH lines of its script at the submission; missing if it had none.'),
    taskCount: z.int().optional().describe('The number of its tasks; missing if it is no array.'),
    chosen: z
      .object({
        name: z.string(),
        workingDirectory: textOrNull,
        profile: textOrNull,
        options: resourceOptions.nullable(),
      })
      .optional()
      .describe('These fields as they were requested, if #SBATCH lines may have changed them.'),
    schedule: textOrNull.describe('The schedule that submitted the job.'),
    tick: time.nullable().describe('The scheduled time.'),
    session: textOrNull.describe('The session from which the job was submitted.'),
    parent: optionalText.describe('The job that has submitted it.'),
    sweep: z
      .object({
        id: z.string(),
        index: z.int().describe('Its row, from 0.'),
        size: z.int(),
        values: sweepValues,
        counts: sweepCounts.optional().describe('Only in a list with `onePerSweep`.'),
      })
      .optional()
      .describe('Its place in a sweep.'),
    after: textList.optional().describe('The jobs and sweeps that must succeed before it starts.'),
    repeats: optionalText.describe('The job that it repeats, as a retry or by "Run again".'),
    firstJob: optionalText.describe('The job with which these repetitions began.'),
    retries: z.int().optional().describe('How often it is repeated after a failure.'),
    attempt: z.int().optional().describe('2 for the first retry; missing for a first attempt.'),
    retryJob: optionalText.describe('The retry that follows this attempt.'),
    node: z.string().describe('The name of the node whose Launcher runs it.'),
    ...outlookFields,
    state: z
      .enum(JOB_STATES)
      .describe(
        'Finished, Failed, Killed and Canceled are final. A Finished job has an exit code.',
      ),
    desired: z.enum(JOB_DESIRES).describe('The requested state.'),
    reason: textOrNull.describe('Why it is in this state, as a sentence.'),
    warnings: textList
      .optional()
      .describe('How the job differs from what was asked, in sentences; missing if it does not.'),
    maintenance: deadlineResponse
      .optional()
      .describe('Set if a maintenance of its server will end it.'),
    exitCode: z.int().nullable(),
    createdAt: time,
    stateAt: time.describe('When the current state began.'),
    startedAt: time.nullable(),
    endedAt: time.nullable(),
    cpuSeconds: numberOrNull.describe('Total processor time; null while the job runs.'),
    peakMemoryBytes: numberOrNull.describe('Peak memory use.'),
    isPeakExact: trueOrMissing.describe(
      'Set if the kernel has recorded the peak. Otherwise it comes from samples, and may be too low.',
    ),
    cpuPercent: numberOrNull.describe('Percent of one processor; null if unknown.'),
    memoryBytes: numberOrNull.describe('Null if unknown.'),
    outputBytes: numberOrNull.describe('Size of the output; null while the job runs.'),
    outputRemovedAt: time.nullable().describe('When the output was deleted.'),
    webhook: textOrNull.describe('The URL that is notified when the job has ended.'),
    notify: z
      .object(notifyFields.shape)
      .optional()
      .describe('What it sends at its end; missing for nothing.'),
    results: z
      .object(resultFields)
      .partial()
      .optional()
      .describe('What it does with its result; missing for the defaults.'),
    version: z.int().describe('Increases with every change.'),
    reachable: z.boolean().describe("False while the job's node does not respond."),
  })
  .meta({ id: 'Job', description: 'A script or command that runs to its end.' })

export type JobJson = DeepReadonly<z.input<typeof jobResponse>>

/** Values in memory that the API adds to the stored job. */
export interface JobExtras {
  /** Returns the current resource use; null if unknown. */
  usage(job: WorkbenchJob): {
    readonly cpuPercent: number | null
    readonly memoryBytes: number | null
  }
  /** False while the job's node does not respond. */
  isReachable(job: WorkbenchJob): boolean
  /** Returns the place of a job that waits for its node. */
  placeOf?(job: WorkbenchJob): QueuePlace | undefined
  /** Knows why jobs in other Launcher clusters wait, and when they end. */
  readonly outlook?: ClusterOutlook
  readonly maintenance?: Pick<Maintenance, 'ofJob'>
}

export function jobJson(job: WorkbenchJob, extras: JobExtras): JobJson {
  const {
    epoch: _epoch,
    submittedAt: _handed,
    jobId: _jobId,
    once: _once,
    tasks: _tasks,
    textDigest: _digest,
    followsFirstLine: _follows,
    isStoppedByOwner: _byOwner,
    isStoppedByLimit: _byLimit,
    requestsLimits: _requests,
    standsAside: _aside,
    lacks: _lacks,
    notBefore: _notBefore,
    sweep,
    sweepRow,
    batch,
    ...reported
  } = job
  const { environment, keptEnvironment: _kept, limits, createdAt, stateAt, ...rest } = reported
  const known = isFinalJob(job.state) ? undefined : extras.outlook?.of(job)
  const { reason = job.reason, ahead } = extras.placeOf?.(job) ?? {}
  // A job that waits has a reason, and may start only after the maintenance.
  const mayRun = job.desired === 'running' && (job.submittedAt !== null || reason === null)
  const deadline = mayRun && !isFinalJob(job.state) ? extras.maintenance?.ofJob(job) : undefined
  return {
    ...rest,
    ...(deadline && { maintenance: deadlineJson(deadline) }),
    ...(known ?? NO_OUTLOOK),
    reason,
    ...(reason !== null && ahead !== undefined && { waitsFor: withPlace(reason, ahead) }),
    ...(sweep &&
      sweepRow && {
        sweep: { ...sweepRow, id: sweep, values: Object.fromEntries(sweepRow.values) },
      }),
    host: job.host ?? known?.host ?? null,
    ...(batch !== undefined && batch.isUnread !== true && { directives: batch.directives }),
    ...(batch?.applied && { chosen: batch.applied.chosen }),
    ...(batch?.applied?.array && { taskCount: batch.applied.array.tasks }),
    environmentNames: Object.keys(environment).map(plainName),
    limits: { cpus: limits?.cpus ?? null, memoryBytes: limits?.memoryBytes ?? null },
    tick: iso(job.tick),
    createdAt: createdAt.toISOString(),
    stateAt: stateAt.toISOString(),
    startedAt: iso(job.startedAt),
    endedAt: iso(job.endedAt),
    outputRemovedAt: iso(job.outputRemovedAt),
    ...extras.usage(job),
    reachable: isFinalJob(job.state) || (job.state !== 'Lost' && extras.isReachable(job)),
  }
}

export function iso(date: Date | null): string | null {
  return date?.toISOString() ?? null
}
