import { createHash } from 'node:crypto'
import { customAlphabet } from 'nanoid'
import { agentPorts } from '../../agent/agent-protocol.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { Semaphore } from '../../../system/semaphore.ts'
import type { JobAccounts } from '../kit/job-accounts.ts'
import { newRecord } from '../kit/job-record.ts'
import { ApiRefusal, type KubernetesApi, NoResponse } from './api.ts'
import { readChoices } from './choices.ts'
import { provideHomeVolume } from './home-volume.ts'
import { withHelperSize } from './helper-size.ts'
import { isHelper, MARKS } from './labels.ts'
import { type JobDeps, jobManifest, secretManifest, serviceManifest } from './manifests.ts'
import { type ApiJob, apiJob, apiObject, type ApiPod } from './objects.ts'
import { type KubernetesConfig, settingsFor } from './plugin-config.ts'
import { userGroups } from './user-groups.ts'

const newId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 20)

/** The variable with the key of the session agent. */
const AGENT_KEY = 'ATELIER_AGENT_KEY'
/** The prefix of the tag with which the Launcher marks all attempts of one submission. */
const KEY = 'key:'
const CONFLICT = 409
/**
 * How many jobs to submit at the same time. Each one needs several processes and requests. If hundreds started together on a
 * busy server, the plugin could not answer the Launcher, which would then restart it.
 */
const AT_ONCE = 8
/** Seconds after which Kubernetes itself removes an ended job, beyond the time for which we list it. */
const SPARE_SECONDS = 86_400

export interface SubmissionDeps {
  readonly api: KubernetesApi
  readonly accounts: Pick<JobAccounts, 'find'>
  /** The name of the Launcher cluster. */
  readonly cluster: string
  /** A user id that several users have. */
  readonly sharedUid?: number | undefined
  readonly config: () => KubernetesConfig
  readonly expiryMs: () => number
  /** Returns the pod of a session or job of this user that holds the user's volume. */
  readonly volumeHolder: (user: string) => ApiPod | undefined
}

/** Returns the id of a job: the same for all attempts of one submission, on every server. */
export function idOf({ user, tags }: Pick<SubmittedJob, 'user' | 'tags'>): string {
  const key = tags.find((tag) => tag.startsWith(KEY))
  if (key === undefined) return `atelier-${newId()}`
  const digest = createHash('sha256').update(`${user}\0${key}`).digest('hex')
  return `atelier-${digest.slice(0, 20)}`
}

/**
 * Submits each job once. The Job comes first and runs nothing until it is released, so any Launcher can complete a
 * submission that broke off.
 */
export class Submission {
  readonly #deps: SubmissionDeps
  readonly #semaphore = new Semaphore({ atOnce: AT_ONCE })
  /** The submissions that have not ended, by the id of their job. */
  readonly #pending = new Map<string, Promise<ApiJob>>()

  constructor(deps: SubmissionDeps) {
    this.#deps = deps
  }

  /** Submits a job and returns it. Throws a PluginError with a message for the user. */
  async submit(submitted: SubmittedJob): Promise<ApiJob> {
    const id = idOf(submitted)
    // The Launcher may ask again while a submission waits.
    const pending = this.#pending.get(id)
    if (pending !== undefined) return pending
    const submission = this.#semaphore.take(() => this.#submit(id, submitted))
    this.#pending.set(id, submission)
    try {
      return await submission
    } finally {
      this.#pending.delete(id)
    }
  }

  async #submit(id: string, submitted: SubmittedJob): Promise<ApiJob> {
    try {
      const deps = await this.#depsFor(id, submitted)
      await provideHomeVolume(this.#deps.api, deps)
      const job = await this.#createOrFind(deps)
      if (isReleased(job)) return job
      await this.#complete(deps, job)
      return await this.#release(job)
    } catch (error) {
      if (error instanceof ApiRefusal) {
        throw invalidRequest(`Kubernetes refused the job: ${error.message}`)
      }
      throw asPluginError(error)
    }
  }

  async #depsFor(id: string, asked: SubmittedJob): Promise<JobDeps> {
    const { accounts, cluster, expiryMs } = this.#deps
    const config = this.#deps.config()
    const account = await accounts.find(asked.user)
    const groups = await userGroups(account.name)
    const names = groups.map(({ name }) => name)
    const usual = settingsFor(config, account.name, names)
    const { submitted, settings } = withHelperSize(asked, usual, config.helper)
    const choices = readChoices(submitted, settings, config)
    const record = newRecord(id, submitted, account)
    const expirySeconds = Math.ceil(expiryMs() / 1000) + SPARE_SECONDS
    const beside = isHelper(submitted) ? this.#deps.volumeHolder(account.name)?.spec : undefined
    const place = { cluster, expirySeconds, beside, isRestricted: await this.#isRestricted() }
    const sharesUid = settings.run_as === 'image' || account.uid === this.#deps.sharedUid
    return { record, submitted, account, sharesUid, groups, choices, settings, config, ...place }
  }

  /** Returns whether the namespace enforces the Pod Security standard `restricted`; false without the right to read it. */
  async #isRestricted(): Promise<boolean> {
    const { api } = this.#deps
    try {
      const { metadata } = await api.get(api.path('api/v1'), apiObject)
      return metadata.labels['pod-security.kubernetes.io/enforce'] === 'restricted'
    } catch (error) {
      if (error instanceof ApiRefusal) return false
      throw error
    }
  }

  async #createOrFind(deps: JobDeps): Promise<ApiJob> {
    const { api } = this.#deps
    const path = api.path('apis/batch/v1', 'jobs')
    try {
      return await api.create(path, jobManifest(deps), apiJob)
    } catch (error) {
      if (!isConflict(error)) throw error
      return this.#read(deps.record.id)
    }
  }

  /** Creates what belongs to the job. If Kubernetes refuses it, the job is removed. */
  async #complete(deps: JobDeps, { metadata }: ApiJob): Promise<void> {
    const { api } = this.#deps
    const ports = portsOf(deps.submitted)
    const create = async (kind: string, manifest: object) => {
      try {
        await api.create(api.path('api/v1', kind), manifest, apiObject)
      } catch (error) {
        // Another attempt has created it.
        if (!isConflict(error)) throw error
      }
    }
    try {
      await Promise.all([
        create('secrets', secretManifest(deps, metadata.uid)),
        ...(ports.length > 0
          ? [create('services', serviceManifest(deps, metadata.uid, ports))]
          : []),
      ])
    } catch (error) {
      if (error instanceof ApiRefusal) await this.remove(metadata.name)
      throw error
    }
  }

  /** Lets the job have its pod. */
  async #release(job: ApiJob): Promise<ApiJob> {
    const { api } = this.#deps
    const { name, resourceVersion } = job.metadata
    const path = api.path('apis/batch/v1', 'jobs', name)
    try {
      const change = { metadata: { resourceVersion }, spec: { parallelism: 1 } }
      return await api.patch(path, change, apiJob)
    } catch (error) {
      if (!isConflict(error)) throw error
      const now = await this.#read(name)
      if (!isReleased(now)) return this.#release(now)
      // Another attempt was faster. If the program has already started, our Secret must not allow a second start.
      if (now.metadata.annotations[MARKS.started]) await this.withdraw(name)
      return now
    }
  }

  /** Takes back the permit to start. */
  async withdraw(id: string): Promise<void> {
    const { api } = this.#deps
    await api.delete(api.path('api/v1', 'secrets', id))
  }

  /** Removes a job with all that belongs to it. */
  async remove(id: string): Promise<void> {
    const { api } = this.#deps
    const path = api.path('apis/batch/v1', 'jobs', id)
    await api.delete(path, { propagationPolicy: 'Background' })
  }

  async #read(id: string): Promise<ApiJob> {
    const { api } = this.#deps
    return api.get(api.path('apis/batch/v1', 'jobs', id), apiJob)
  }
}

/** Returns whether a job has had its pod, so that its submission is complete. */
export function isReleased({ spec, metadata: { annotations } }: ApiJob): boolean {
  return spec.parallelism > 0 || Boolean(annotations[MARKS.started] ?? annotations[MARKS.result])
}

/** Converts an error of the API into one that the Launcher understands. */
export function asPluginError(error: unknown): unknown {
  if (!(error instanceof NoResponse)) return error
  const options = { cause: error }
  return new PluginError(PLUGIN_ERROR.timeout, 'Kubernetes does not answer.', options)
}

/** Returns whether an object exists already, or has changed in the meantime. */
export function isConflict(error: unknown): boolean {
  return error instanceof ApiRefusal && error.status === CONFLICT
}

/** Returns the ports by which nodes reach a job: those of the submission, and the first one that its agent tries. */
function portsOf({ exposedPorts, environment }: SubmittedJob): readonly number[] {
  const key = environment.find(({ name }) => name === AGENT_KEY)?.value
  // In a pod, all ports are free.
  const agent = key === undefined ? [] : agentPorts(Buffer.from(key, 'hex')).slice(0, 1)
  return [...new Set([...exposedPorts.map(({ targetPort }) => targetPort), ...agent])]
}
