import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import {
  job,
  jobNetwork,
  jobOutput,
  jobUsage,
  launcherMetrics,
  launcherStatus,
  signInStep,
  UNAVAILABLE_HEADER,
} from './api-schemas.ts'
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
import { clusterInfo, type ClusterInfo, jobPort, type LoadBalancerNode } from './job-schemas.ts'
import type { FoundJobs } from './launcher-jobs.ts'
import type { LauncherMetrics, LauncherStatus } from './launcher-status.ts'
import { type LauncherRequestOptions, LauncherHttp, type LauncherAddress } from './launcher-http.ts'
import type {
  Launcher,
  LauncherClusters,
  NewUser,
  PasswordSignIn,
  PromptAnswer,
  SignInStep,
} from './launcher.ts'
import type { OutputType } from './protocol.ts'
import { type TeamOrder, type TeamReport, teamReport } from './team-folders.ts'
import { type QuotaOrder, type QuotaProblems, quotaProblems } from './user-quotas.ts'
import { accountClient } from './accounts/account-routes.ts'
import type { ServerAccounts } from './accounts/assignment.ts'
import type { ServerImages } from './images/image-protocol.ts'
import { imageClient } from './images/image-routes.ts'
import { splitOutput } from './joined-output.ts'

/** The address of the Launcher or a connection to it, and the user of the requests (default: `*`). */
type LauncherClientOptions = {
  readonly user?: User
  /** Throws if no job may start as this account. */
  readonly beforeSubmit?: (user: string) => Promise<void>
} & (LauncherAddress | { readonly http: LauncherHttp })

/** In ms. Attempts may wait for others, and PAM may wait for a server. */
const SIGN_IN_LIMIT = 30_000
/** In ms. Longer than the limits of account-program.ts together. */
const NEW_ACCOUNT_LIMIT = 55_000

/**
 * A client for the Launcher on a unix socket. It throws LAUNCHER_UNAVAILABLE, BAD_REQUEST for an impossible job (such
 * as an unknown account), DISK_FULL, NOT_FOUND for an unknown job, and JOB_STATE for a job in the wrong state. A stream
 * ends without an error if its signal is aborted.
 */
export class LauncherClient implements Launcher, LauncherClusters {
  readonly #http: LauncherHttp
  readonly #user: User
  readonly #beforeSubmit: LauncherClientOptions['beforeSubmit']

  constructor(options: LauncherClientOptions) {
    this.#http = 'http' in options ? options.http : new LauncherHttp(options)
    this.#user = options.user ?? '*'
    this.#beforeSubmit = options.beforeSubmit
  }

  /** Cancels all running requests, including those of other clients on the same connection. */
  async close(): Promise<void> {
    await this.#http.close()
  }

  as(user: User): LauncherClient {
    return new LauncherClient({ http: this.#http, user })
  }

  async authenticate(body: PasswordSignIn): Promise<SignInStep> {
    return this.#json('/authenticate', signInStep, { method: 'POST', body, limit: SIGN_IN_LIMIT })
  }

  async answerPrompt(body: PromptAnswer): Promise<SignInStep> {
    return this.#json('/authenticate/answer', signInStep, {
      method: 'POST',
      body,
      limit: SIGN_IN_LIMIT,
    })
  }

  get accounts(): ServerAccounts {
    return accountClient(this.#http)
  }

  get images(): ServerImages {
    return imageClient(this.#http)
  }

  async createAccount(body: NewUser): Promise<void> {
    try {
      await this.#http.text('/accounts', {
        user: this.#user,
        method: 'POST',
        body,
        limit: NEW_ACCOUNT_LIMIT,
      })
    } catch (error) {
      if (!(error instanceof AtelierError) || error.code !== 'NOT_FOUND') throw error
      const message = `The account ${body.user} could not be created, because the Launcher has no program for that. Ask your administrator to restart the Launcher with launcher.account_program.`
      throw new AtelierError('ACCOUNT_REFUSED', message)
    }
  }

  /** Returns those of these accounts that have expired, or that their directory refuses. */
  async findDisabled(users: readonly string[]): Promise<readonly string[]> {
    return this.#json('/accounts/disabled', z.array(z.string()), {
      method: 'POST',
      body: { users },
    })
  }

  async setQuotas(body: QuotaOrder): Promise<QuotaProblems> {
    return this.#json('/quotas', quotaProblems, { method: 'PUT', body })
  }

  /** Streams the progress of an order for a team's folder. The order stops if the stream is closed. */
  orderForTeam(body: TeamOrder, signal: AbortSignal): AsyncIterable<TeamReport> {
    const ask = { user: this.#user, method: 'POST', body, signal } as const
    return this.#http.lines('/team-folders', teamReport, ask)
  }

  async submit(spec: JobSpec, key: string): Promise<Job> {
    await this.#beforeSubmit?.(spec.user)
    const headers = { 'Idempotency-Key': key }
    return this.#json('/jobs', job, { method: 'POST', headers, body: spec })
  }

  async get(id: string): Promise<Job | undefined> {
    // The address that a job of this id would have is that of a stream.
    if (id === 'events') return undefined
    try {
      return await this.#read(jobPath(id), job)
    } catch (error) {
      if (error instanceof AtelierError && error.code === 'NOT_FOUND') return undefined
      throw error
    }
  }

  async list(
    tags: readonly string[],
    fields?: readonly string[],
    cluster?: string,
  ): Promise<readonly Job[]> {
    return this.#read(jobsPath({ tags, fields, cluster }), z.array(job))
  }

  async find(query: JobQuery): Promise<FoundJobs> {
    const ask = { user: this.#user, limit: this.#http.readLimit }
    const { value, header } = await this.#http.json(jobsPath(query), z.array(job), ask)
    const unavailable = header(UNAVAILABLE_HEADER).split(',')
    return { jobs: value, unavailable: unavailable.filter((name) => name !== '') }
  }

  async control(id: string, operation: JobOperation): Promise<void> {
    const ask = { user: this.#user, method: 'POST', body: { operation } } as const
    await this.#http.text(jobPath(id, 'control'), ask)
  }

  async stopTask(id: string, task: number): Promise<void> {
    const ask = { user: this.#user, method: 'POST', body: { task } } as const
    await this.#http.text(jobPath(id, 'stop-task'), ask)
  }

  async discardOutput(id: string): Promise<void> {
    await this.#http.text(jobPath(id, 'discard-output'), { user: this.#user, method: 'POST' })
  }

  async network(id: string): Promise<JobNetwork> {
    return this.#read(jobPath(id, 'network'), jobNetwork)
  }

  async ports(id: string): Promise<readonly JobPort[]> {
    return this.#read(jobPath(id, 'ports'), z.array(jobPort))
  }

  async tail(id: string, bytes: number): Promise<string> {
    return this.#http.text(jobPath(id, `tail?bytes=${bytes}`), { user: this.#user })
  }

  async *output(
    id: string,
    signal: AbortSignal,
    type: OutputType = 'both',
  ): AsyncIterable<JobOutput> {
    const path = jobPath(id, `output?type=${type}&joins=true`)
    for await (const message of this.#lines(path, jobOutput, signal)) {
      for (const piece of splitOutput(message)) yield piece
    }
  }

  watch(signal: AbortSignal): AsyncIterable<Job> {
    return this.#lines('/jobs/events', job, signal)
  }

  watchAll(signal: AbortSignal): AsyncIterable<Job> {
    return this.#lines('/jobs/events?cluster=*', job, signal)
  }

  follow(id: string, signal: AbortSignal): AsyncIterable<Job> {
    return this.#lines(jobPath(id, 'events'), job, signal)
  }

  usage(signal: AbortSignal, cluster?: string): AsyncIterable<JobUsage> {
    return this.#lines(
      cluster === undefined ? '/usage' : `/usage?cluster=${cluster}`,
      jobUsage,
      signal,
    )
  }

  usageOf(id: string, signal: AbortSignal): AsyncIterable<JobUsage> {
    return this.#lines(jobPath(id, 'usage'), jobUsage, signal)
  }

  async status(): Promise<LauncherStatus> {
    return this.#read('/status', launcherStatus)
  }

  /** Returns why the Launcher cannot close ports to other accounts, or null. */
  async privatePortsProblem(): Promise<string | null> {
    return (await this.#read('/private-ports', z.object({ problem: z.string().nullable() })))
      .problem
  }

  async metrics(): Promise<LauncherMetrics> {
    return this.#read('/metrics', launcherMetrics)
  }

  async clusterInfo(cluster?: string): Promise<ClusterInfo> {
    const query = cluster === undefined ? '' : `?cluster=${encodeURIComponent(cluster)}`
    return this.#read(`/cluster-info${query}`, clusterInfo)
  }

  async setNodes(nodes: readonly LoadBalancerNode[]): Promise<void> {
    await this.#http.text('/nodes', { user: this.#user, method: 'PUT', body: { nodes } })
  }

  async #read<S extends z.ZodType>(path: string, schema: S): Promise<z.output<S>> {
    return this.#json(path, schema, { limit: this.#http.readLimit })
  }

  async #json<S extends z.ZodType>(
    path: string,
    schema: S,
    ask: Omit<LauncherRequestOptions, 'user'>,
  ): Promise<z.output<S>> {
    return (await this.#http.json(path, schema, { user: this.#user, ...ask })).value
  }

  #lines<S extends z.ZodType>(path: string, schema: S, signal: AbortSignal) {
    return this.#http.lines(path, schema, { user: this.#user, signal })
  }
}

function jobPath(id: string, more?: string): string {
  const path = `/jobs/${encodeURIComponent(id)}`
  return more === undefined ? path : `${path}/${more}`
}

/** Returns the path and query that list these jobs in the Launcher's API. */
function jobsPath(query: JobQuery): string {
  const { tags = [], statuses = [], startTime, endTime, fields = [], user, cluster } = query
  const parameters = Object.entries({ startTime, endTime, user, cluster, fields: fields.join(',') })
  const search = new URLSearchParams([
    ...tags.map((tag): [string, string] => ['tag', tag]),
    ...statuses.map((status): [string, string] => ['status', status]),
    ...parameters.flatMap(([name, value]): [string, string][] => (value ? [[name, value]] : [])),
  ])
  return `/jobs?${search.toString()}`
}
