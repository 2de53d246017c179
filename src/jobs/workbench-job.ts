import { isFinalStatus, JOB_STATUSES, type JobTask } from '../launcher/service/job.ts'
import type { ResourceOptions } from '../placement/resource-options.ts'
import type { SessionLimits } from '../placement/session-limits.ts'
import type { Idempotency } from '../sessions/session-store.ts'
import type { JobBatch } from './batch/job-batch.ts'
import type { WebhookFormat } from '../deliveries/webhooks/chat-message.ts'

/** The kinds of Workbench jobs: a script in a language, a document, or a command that administrators allow. */
export const JOB_KINDS = ['r', 'python', 'shell', 'notebook', 'report', 'command'] as const

export type JobKind = (typeof JOB_KINDS)[number]

/**
 * States of a Workbench job: those of the Launcher, and Lost for a job on an unreachable server. A
 * Lost job continues if the server returns; it is never run a second time automatically. The last
 * four Launcher states are final.
 */
export const JOB_STATES = [...JOB_STATUSES, 'Lost'] as const

export type JobState = (typeof JOB_STATES)[number]

/** The state that the owner requested. `killed` stops the job without asking it first. */
export const JOB_DESIRES = ['running', 'stopped', 'killed'] as const

type JobDesire = (typeof JOB_DESIRES)[number]

/** A job request, as submitted by a user or stored in a schedule. */
export interface JobRequest {
  /** The name that the owner gave it; default: the name of the script or command. */
  readonly name: string
  readonly kind: JobKind
  /** Absolute path of the script; null for a command. */
  readonly script: string | null
  /** The name of the allowed command; null for a script. */
  readonly command: string | null
  readonly args: readonly string[]
  /** May contain secrets: pass values only to the job, never to API responses or logs. */
  readonly environment: Readonly<Record<string, string>>
  /** Absolute path; null for the folder of the script, or the home directory for a command. */
  readonly workingDirectory: string | null
  /** The id of the chosen Python; null for the account's default. */
  readonly python: string | null
  /**
   * The path of the Python environment that a schedule keeps, or an empty text if it keeps none. Missing for other jobs, and
   * for the schedules of releases 0.1.0-early.1 and 0.1.0-early.2.
   */
  readonly keptEnvironment?: string
  /** Set for a schedule that follows the first line of its Python script. Those up to release 0.3.0 keep their Python. */
  readonly followsFirstLine?: boolean
  /** The kernel that runs a notebook; missing for the one that the notebook names. */
  readonly kernel?: string
  /** The id of the chosen R; null for the account's default. */
  readonly r: string | null
  /** The Launcher cluster; null for the default one. */
  readonly cluster: string | null
  /** What the user chose in that cluster; null if nothing. */
  readonly options: ResourceOptions | null
  /** The resource profile; null for the default. */
  readonly profile: string | null
  /** The URL to notify when the job has ended; null for none. */
  readonly webhook: string | null
  /** Missing if the job asks for none of this. */
  readonly notify?: Notify
  /** Missing for the defaults. */
  readonly results?: Results | undefined
  /** How often it is repeated after a failure; missing for never. */
  readonly retries?: number
}

/** The place of a job in its sweep. */
export interface SweepRow {
  /** From 0. */
  readonly index: number
  readonly size: number
  readonly values: readonly (readonly [name: string, value: string])[]
}

/** How a job is related to others. A field is missing if it does not apply. */
export interface JobLinks {
  /** The job that has submitted it. */
  readonly parent?: string
  /** The id of its sweep. */
  readonly sweep?: string
  readonly sweepRow?: SweepRow
  /** The sweeps and first jobs that must have succeeded before it starts. */
  readonly after?: readonly string[]
  /** The job that it repeats, as a retry or by "Run again". */
  readonly repeats?: string
  /** The job with which these repetitions began. The newest of them stands for all. */
  readonly firstJob?: string
  /** 2 for the first retry. */
  readonly attempt?: number
}

export const MAX_RETRIES = 20

export const HTML_FORMS = ['with-code', 'without-code'] as const

/** What a notebook or report does with its results. */
export interface Results {
  /** Absolute path; missing for the folder of the document. */
  readonly folder?: string | undefined
  /** Set if a notebook also produces HTML, which its readers then get. */
  readonly html?: (typeof HTML_FORMS)[number] | undefined
  /** The number of runs whose results a schedule keeps; missing for all. */
  readonly keep?: number | undefined
}

/** What a job sends at its end. */
export interface Notify {
  /** True for a mail to its owner. */
  readonly mail?: boolean | undefined
  /** The addresses that get its report or notebook if it succeeds. */
  readonly documentTo?: readonly string[] | undefined
  /** The files that these readers also get if the job has written them: shell patterns, from its working directory. */
  readonly files?: readonly string[] | undefined
  readonly webhookFormat?: WebhookFormat | undefined
}

/** A Workbench job, which runs a script or command to its end: a row of the jobs table. */
export interface WorkbenchJob extends JobRequest, JobLinks {
  readonly id: string
  readonly user: string
  /** The granted resource limits. */
  readonly limits: SessionLimits | null
  /** Set if its user has chosen another profile than the default one, so that it waits until these limits fit. */
  readonly requestsLimits?: true
  /** What the `#SBATCH` lines of its script meant at the submission; missing if it has none. */
  readonly batch?: JobBatch
  /** Names the text of its file as it was submitted; missing if the file was too large or could not be read. */
  readonly textDigest?: string
  /** The version of its image at the submission; missing without an image, and on external clusters. */
  readonly imageDigest?: string
  /** Set while it waits for something else than its user's limit, so that later jobs of the user may start first. */
  readonly standsAside?: boolean
  /** Set while it waits for a place in its user's limit, or for room. A node that has the room may take it. */
  readonly lacks?: 'place' | 'room' | null
  /** The end of the pause before a retry. */
  readonly notBefore?: Date
  /** The retry that its end has caused. */
  readonly retryJob?: string
  /** The schedule that submitted the job, and the scheduled time; null for other jobs. */
  readonly schedule: string | null
  readonly tick: Date | null
  /** The idempotency key of its request; missing if there is none. */
  readonly once?: Idempotency
  /** The session from which the job was submitted. */
  readonly session: string | null
  /** The node that follows the job and whose Launcher runs it. */
  readonly node: string
  /**
   * Increases by one whenever the job moves to another node. That is possible only before it is
   * submitted to the Launcher.
   */
  readonly epoch: number
  /** The node on which it could not start before it moved. */
  readonly failedOn?: string
  /** Increases by one with every change of the row; hints contain it. */
  readonly version: number
  readonly desired: JobDesire
  /** Set if its owner was the first to stop it. */
  readonly isStoppedByOwner?: true
  /** True if a maintenance or its time limit has stopped it, and no person has. */
  readonly isStoppedByLimit?: boolean
  readonly state: JobState
  /**
   * Why it is in this state, for example why it waits, as a sentence for its owner; null if there
   * is no message.
   */
  readonly reason: string | null
  /** How the job differs from what was asked, in sentences for its owner; missing if it does not. */
  readonly warnings?: readonly string[]
  /**
   * When its node began to submit it to the Launcher; null before. From then on, only that Launcher
   * knows whether the job runs, so it never moves to another node.
   */
  readonly submittedAt: Date | null
  /** The id of its Launcher job, including the Launcher cluster; null while unknown. */
  readonly jobId: string | null
  /** The id that its external cluster has given to it, such as Slurm's job id; missing if there is none. */
  readonly clusterJobId?: string
  /** The tasks of an array; missing until its cluster lists them. */
  readonly tasks?: readonly JobTask[]
  /** The host where it runs, according to the Launcher. */
  readonly host: string | null
  readonly exitCode: number | null
  readonly createdAt: Date
  /** When the current state began. */
  readonly stateAt: Date
  readonly startedAt: Date | null
  readonly endedAt: Date | null
  /** Total processor time, after the job has ended. */
  readonly cpuSeconds: number | null
  /** Peak memory use in bytes. */
  readonly peakMemoryBytes: number | null
  /** Set if the kernel has recorded that peak. Otherwise it is that of the samples. */
  readonly isPeakExact?: true
  /** Size of the stored output in bytes; null while the job runs. */
  readonly outputBytes: number | null
  /** When the output was deleted because its retention time was over. */
  readonly outputRemovedAt: Date | null
}

/** Returns the links of a job without its other fields. */
export function linksOf(job: JobLinks): JobLinks {
  const { parent, sweep, sweepRow, after, repeats, firstJob, attempt } = job
  const links = Object.entries({ parent, sweep, sweepRow, after, repeats, firstJob, attempt })
  return Object.fromEntries(links.filter(([, value]) => value !== undefined))
}

/** Returns whether a job in this state has ended for good. A Lost job may come back. */
export function isFinalJob(state: JobState): boolean {
  return state !== 'Lost' && isFinalStatus(state)
}
