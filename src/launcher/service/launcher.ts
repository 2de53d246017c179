import type { ClusterInfo, LoadBalancerNode } from './job-schemas.ts'
import type {
  Job,
  JobNetwork,
  JobOperation,
  JobOutput,
  JobPort,
  JobQuery,
  JobSpec,
  JobUsage,
  User,
} from './job.ts'
import type { FoundJobs } from './launcher-jobs.ts'
import type { LauncherMetrics, LauncherStatus } from './launcher-status.ts'
import type { OutputType } from './protocol.ts'

/** The credentials for a sign-in. They must never appear in a log. */
export interface PasswordSignIn {
  readonly user: string
  readonly password: string
  readonly remoteHost: string
  /** True if the user can answer further prompts. */
  readonly converses?: boolean | undefined
  /** True if the result should have the Kerberos `ticket`, a credential cache in base64. */
  readonly wantsTicket?: boolean | undefined
}

/** A sign-in that PAM has not decided yet. */
export interface OpenSignIn {
  /** The secret for the next `PromptAnswer`. */
  readonly conversation: string
  readonly messages: readonly { readonly text: string; readonly isError: boolean }[]
  /** Null while PAM waits for something else, such as an approval on the user's phone. */
  readonly prompt: { readonly text: string; readonly isSecret: boolean } | null
  /** True if PAM repeats a prompt, because it has rejected the last answer. */
  readonly wasWrong: boolean
}

/** The account that has signed in, in the system's spelling, or what PAM needs first. */
export type SignInStep =
  | { readonly user: string; readonly ticket?: string | undefined }
  | OpenSignIn

/** The continuation of an `OpenSignIn`. It must never appear in a log. */
export interface PromptAnswer {
  readonly conversation: string
  /** The name with which the sign-in began. */
  readonly user: string
  readonly answer?: string | undefined
}

/** A user without an account, as the program of `launcher.account_program` reads it. */
export interface NewUser {
  readonly user: string
  readonly method: string
  /** The groups that the identity provider has sent. */
  readonly groups: readonly string[]
  readonly claims: Readonly<Record<string, unknown>>
}

/**
 * The Launcher as nodes use it. Every method throws AtelierError LAUNCHER_UNAVAILABLE if the Launcher does not answer.
 * This says nothing about the state of jobs.
 */
export interface Launcher {
  /**
   * Signs an account in with its password (PAM checks the password, then the account). Throws SIGN_IN_FAILED,
   * ACCOUNT_REFUSED or PASSWORD_EXPIRED. `remoteHost` is the browser's address.
   */
  authenticate(ask: PasswordSignIn): Promise<SignInStep>
  /** Continues a sign-in that began at this Launcher. Throws like `authenticate`, and SIGN_IN_TIMED_OUT. */
  answerPrompt(answer: PromptAnswer): Promise<SignInStep>
  /** Runs the Launcher's program for new accounts, unless the account exists. Throws ACCOUNT_REFUSED if that fails. */
  createAccount(user: NewUser): Promise<void>
  /** Starts a job once per `key`. A repeated submission with the same key returns the existing job. */
  submit(spec: JobSpec, key: string): Promise<Job>
  get(id: string): Promise<Job | undefined>
  /** Returns the jobs in a Launcher cluster, or the default one, that have all of these tags. `fields` must include `STATE_FIELDS`. */
  list(
    tags: readonly string[],
    fields?: readonly string[],
    cluster?: string,
  ): Promise<readonly Job[]>
  control(id: string, operation: JobOperation): Promise<void>
  network(id: string): Promise<JobNetwork>
  /**
   * Returns the ports on which processes of a running job listen now. Throws BAD_REQUEST if the plugin does not support
   * this.
   */
  ports(id: string): Promise<readonly JobPort[]>
  /** Returns at most the last `bytes` of the job's output, from both streams. */
  tail(id: string, bytes: number): Promise<string>
  /** Streams the job's output from the beginning, and ends after the job has ended. */
  output(id: string, signal: AbortSignal): AsyncIterable<JobOutput>
  /**
   * Streams the jobs in the default Launcher cluster: first the current state of each, then all changes. Ends with an
   * error if the Launcher becomes unavailable.
   */
  watch(signal: AbortSignal): AsyncIterable<Job>
  /** Streams the resource usage of all running jobs in a Launcher cluster, or the default one, every few seconds. */
  usage(signal: AbortSignal, cluster?: string): AsyncIterable<JobUsage>
}

/** The Launcher for pages and the API, with access to all Launcher clusters. Throws like `Launcher`. */
export interface LauncherClusters extends Pick<Launcher, 'get' | 'control' | 'network'> {
  /** Returns a client for a user, who only has access to their own jobs. `*` has access to all. */
  as(user: User): LauncherClusters
  status(): Promise<LauncherStatus>
  metrics(): Promise<LauncherMetrics>
  /** Returns the features of a Launcher cluster, or the default one, for the user. Throws NOT_FOUND if it does not exist. */
  clusterInfo(cluster?: string): Promise<ClusterInfo>
  /** Returns the jobs that match a query, and the clusters that did not answer. `fields` must include all that are not optional. */
  find(query: JobQuery): Promise<FoundJobs>
  /** Streams the current state of a job and each change until the job ends. */
  follow(id: string, signal: AbortSignal): AsyncIterable<Job>
  /** Like `watch`, for all Launcher clusters. Jobs of unavailable clusters follow when their plugins answer. */
  watchAll(signal: AbortSignal): AsyncIterable<Job>
  output(id: string, signal: AbortSignal, type?: OutputType): AsyncIterable<JobOutput>
  /** Streams the resource usage of a running job until it ends. */
  usageOf(id: string, signal: AbortSignal): AsyncIterable<JobUsage>
  /** Lets the plugin delete its copy of an ended job's output. Plugins may ignore this. */
  discardOutput(id: string): Promise<void>
  /** Stops one task of a job that has reported `tasks`. */
  stopTask(id: string, task: number): Promise<void>
  /** Informs all plugins about the nodes. Plugins may ignore this. */
  setNodes(nodes: readonly LoadBalancerNode[]): Promise<void>
}
