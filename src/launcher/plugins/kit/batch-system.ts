// The public types of the kit. This file imports nothing, so its declarations need no other package.

/**
 * What a plugin knows about its batch system. The kit does the rest: the protocol, streams, output, records, restarts, and
 * that each job runs once. It needs the same accounts and home directories on this server and on all compute nodes.
 *
 * Each function throws a `Refusal` if the batch system says no. Any other error means that it did not answer, which changes
 * no job.
 */
export interface BatchSystem<Request extends JobRequest = JobRequest> {
  /** The name in messages, such as `Grid Engine`. In lower case and with hyphens, it also names the folder of jobs in homes. */
  readonly name: string
  /** The environment variable in which a running job finds its id, such as `JOB_ID`, if the batch system sets one. */
  readonly idVariable?: string
  /**
   * Whether the batch system may lose a job that it has confirmed. The kit then submits a job again that vanishes before it
   * begins. Leave it out if jobs that users delete vanish too.
   */
  readonly losesJobs?: boolean

  /**
   * Submits a job as its account, and returns its id in the batch system: letters and digits, as in `idVariable` up to the first
   * dot. Refuse limits and settings that you do not apply. A `notice` is what the batch system has said about the job.
   */
  submit(job: NewJob<Request>): Promise<string | { readonly id: string; readonly notice: string }>
  /**
   * Returns those of these jobs that the batch system still has, if possible with one request. The list is never empty, and the
   * kit ignores other jobs in the result. You may omit jobs that have ended. Their result comes from `results`, or from their
   * folder.
   */
  list(jobs: readonly BatchJob[]): Promise<readonly ListedJob[]>
  /** Controls a job as its account. The kit has checked that the status of the job allows the operation. */
  control(job: BatchJob, operation: Operation): Promise<void>

  /** Returns how often the script of a job may begin, if not just once. */
  runs?(request: Request): Runs | undefined
  /** Returns what the accounting knows about jobs that have vanished, for example that they reached a limit. */
  results?(jobs: readonly BatchJob[]): Promise<readonly ListedJob[]>
  /**
   * Returns all jobs of an account with their marks. The kit uses them to find a job whose submission got no answer. Without
   * this function, it invalidates such a job, which then ends without running, and the Launcher submits another one.
   */
  search?(account: Account): Promise<readonly ListedJob[]>
  /** Returns what a user can choose; `*` stands for all users. */
  describe?(user: string): Promise<ClusterDescription>
  /** Returns the addresses of a compute node. By default, the kit resolves its name. */
  addresses?(host: string): Promise<readonly string[]>
  /** Returns the words that run a program inside a running job. The kit needs them to read output on the disk of a compute node. */
  inside?(job: BatchJob, program: readonly string[]): Command
}

/** An account of this server. */
export interface Account {
  readonly name: string
  readonly uid: number
  readonly gid: number
  readonly home: string
  readonly shell: string
}

/** What a client has submitted, in the format of Posit's Launcher. Empty texts and lists mean the default. */
export interface JobRequest {
  readonly name: string
  readonly queues: readonly string[]
  /** `cpuCount` is in processors, `memory` in MiB. */
  readonly resourceLimits: readonly { readonly type: string; readonly value: string }[]
  /** Settings that `describe` offers, such as `timeLimitSeconds`. */
  readonly config: readonly { readonly name: string; readonly value: string }[]
  readonly tags: readonly string[]
}

/** The runs of a job whose script may begin several times. Each task begins once in each round. */
export interface Runs {
  /**
   * The indices of an array's tasks, in ascending order. `list` returns each task with the id of the array. A task writes to
   * the job's files with a hyphen and its index added, as in `stdout-7`.
   */
  readonly tasks: readonly number[]
  /** Whether the batch system may put the job back into its queue. Each round appends to the job's files. */
  readonly mayRequeue: boolean
}

/** A job to submit. */
export interface NewJob<Request extends JobRequest = JobRequest> {
  readonly request: Request
  readonly account: Account
  /** One word of lower-case letters, digits, `-` and `:`, that is unique to this submission. `search` returns it. */
  readonly mark: string
  /** The files for the output of the script. They may be the same. */
  readonly stdout: string
  readonly stderr: string
  /**
   * Returns the bash script that the batch system must run, at most once and without this server's environment. It may contain
   * secrets, so pass it on standard input.
   */
  script(options?: ScriptOptions): string
  /**
   * Stores that script in the job's private folder until the job begins, and returns its path. Use it if other users can read
   * submitted scripts.
   */
  scriptFile(options?: ScriptOptions): Promise<string>
}

/** Changes to the script of a job. */
export interface ScriptOptions {
  /** The words to run instead of the submitted program, for example the same program in a container. */
  readonly program?: readonly string[]
  /** For a job with `runs`: the variables that have its id, the index of its task, and the number of earlier rounds. */
  readonly runVariables?: Readonly<Record<'id' | 'task' | 'round', string>> | undefined
  /** Lines of bash that run before the user's startup files, for example to correct the variables of the batch system. */
  readonly prelude?: string | undefined
  /** Lines of bash that run after the startup files, for example to load modules. The job gets the variables that they export. */
  readonly setup?: string | undefined
  /** Lines of bash that run beside the program, and get SIGTERM when it ends. They print to the job's standard error. */
  readonly companion?: string | undefined
  /**
   * Lines of bash that run after the program. If the batch system has ended the job, they print why: `removal`, `time-limit`,
   * `memory`, `preemption` or `node-failure`. The job is then no success, whatever its exit code is.
   */
  readonly endCause?: string | undefined
  /** Whether the job looks for `stop` in its folder once a second, because the batch system cannot send SIGTERM. */
  readonly pollsForStop?: boolean | undefined
  /** Exit codes to which the batch system would react. It gets 1 instead, and users see the program's own code. */
  readonly reservedExitCodes?: readonly number[] | undefined
}

/** A job that the batch system has confirmed. */
export interface BatchJob {
  /** Its id in the batch system. */
  readonly id: string
  readonly account: Account
  /** If this is set, `stop` ends only this task of an array, whether it waits or runs. */
  readonly task?: number | undefined
}

/** `stop` asks a job to end (SIGTERM), `kill` ends it (SIGKILL), and `cancel` removes a job that waits. */
export type Operation = 'suspend' | 'resume' | 'stop' | 'kill' | 'cancel'

/** `Finished` means that the program has ended, with any exit code. `Failed` means that the batch system could not run it. */
export type Status =
  | 'Pending'
  | 'Running'
  | 'Suspended'
  | 'Finished'
  | 'Failed'
  | 'Killed'
  | 'Canceled'

/** A job as the batch system reports it. */
export interface ListedJob {
  readonly id: string
  /** The name or the uid of its owner. Batch systems reuse ids, so the kit compares this too. */
  readonly owner: string | number
  /** Undefined for a state that the plugin does not know, which changes nothing. */
  readonly status: Status | undefined
  /** A sentence for the user: why the job waits, or how it ended. */
  readonly message?: string | undefined
  /**
   * `TimeLimit` if the job ends or has ended at its time limit, and `Preempted` if it has made room for another job. A session
   * is then Stopped instead of Failed.
   */
  readonly statusCode?: 'TimeLimit' | 'Preempted' | undefined
  /** The exit code, or 128 and the number of the signal. */
  readonly exitCode?: number | undefined
  /** The compute node that runs or ran the script. */
  readonly host?: string | undefined
  /** When a waiting job is expected to start, in ms since 1970. */
  readonly startsAt?: number | undefined
  /** When the job ended or reaches its time limit, in ms since 1970. */
  readonly endsAt?: number | undefined
  /** The time limit that it has got. Users are told if it is less than they asked for. */
  readonly timeLimitSeconds?: number | undefined
  /** The index, if this is a task of an array. */
  readonly task?: number | undefined
  /** How often the batch system has put it back into its queue. */
  readonly requeues?: number | undefined
  /** The mark of its submission, if the batch system has kept it. */
  readonly mark?: string | undefined
  /**
   * Why the batch system has given up a job whose program may have ended before. If so, the program's exit code counts. After
   * `node-failure`, the kit submits a job again that had not begun.
   */
  readonly interruption?: 'node-failure' | 'removal' | undefined
}

/** What a cluster offers, with the fields of Posit's cluster information. */
export interface ClusterDescription {
  readonly queues?: readonly string[]
  readonly defaultQueue?: string
  readonly resourceLimits?: readonly { readonly type: string; readonly maxValue?: string }[]
  readonly config?: readonly { readonly name: string; readonly valueType: string }[]
  readonly [field: string]: unknown
}

/** A program with its arguments, and the variables that it gets in addition to PATH, LC_ALL, HOME and USER. */
export interface Command {
  readonly words: readonly string[]
  readonly environment?: Readonly<Record<string, string>> | undefined
}

/** How to run a command. */
export interface RunOptions extends Pick<Command, 'environment'> {
  /** The account to run it as, with all its groups. The default is the plugin's own account. */
  readonly account?: Account | undefined
  readonly input?: string | undefined
  /** The time limit. The default is 15. */
  readonly seconds?: number | undefined
}

/** The result of a command. */
export interface RunResult {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
}

/** What the kit gives to a plugin. */
export interface PluginContext {
  /** The lines `name=value` of the plugin's configuration file. The kit reads `job-expiry-hours` and `poll-interval-seconds`. */
  readonly settings: ReadonlyMap<string, string>
  /** Runs a program without a shell. Throws if it cannot start, a signal ends it, or it takes too long. */
  readonly run: (words: readonly string[], options?: RunOptions) => Promise<RunResult>
  /** Writes to the Launcher's log. Standard output belongs to the protocol. */
  readonly log: Readonly<
    Record<'debug' | 'info' | 'warn' | 'error', (facts: object, message: string) => void>
  >
}

/** The batch system or the plugin refuses a request. The user reads the message, and the Launcher does not retry. */
export class Refusal extends Error {
  override readonly name = 'Refusal'
}

/** A request has not reached the batch system, so it certainly had no effect. The Launcher retries. */
export class Unreachable extends Error {
  override readonly name = 'Unreachable'
}
