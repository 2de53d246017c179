import { setMaxListeners } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../../../log.ts'
import { isFinalStatus, type JobOperation } from '../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { maySee } from '../kit/job-record.ts'
import { ApiRefusal } from './api.ts'
import { hasEndedItself, startedPod } from './job-state.ts'
import { JobTable, type KnownJob, type KubernetesRecord } from './job-table.ts'
import { MARKS, selectorOf } from './labels.ts'
import { apiEvent, apiJob, apiPod, apiService, pageOf } from './objects.ts'
import {
  asPluginError,
  isConflict,
  isReleased,
  Submission,
  type SubmissionParts,
} from './submission.ts'
import { signalPod } from './pod-signals.ts'
import { Watched } from './watched.ts'

interface JobRequest {
  readonly jobId: string
  readonly username: string
}

interface KubernetesJobsParts extends SubmissionParts {
  readonly log: Log
  /** After how many seconds Kubernetes ends each watch. */
  readonly watchSeconds: number
}

/** How long the Launcher that submitted a job has to do its chores, before others do them, in ms. */
const CHORES_OF_OTHERS = 5_000
const EXPIRE_EVERY = 60_000
/** How long a submission that broke off can still be completed, in ms. */
const INCOMPLETE = 3_600_000

/**
 * The jobs of a Launcher cluster on Kubernetes. All state is there, so every Launcher knows the jobs of all others, and none
 * of them is needed for a job to run.
 */
export class KubernetesJobs {
  readonly #parts: KubernetesJobsParts
  readonly #table: JobTable
  readonly #submission: Submission
  readonly #watches: readonly { start(): Promise<void>; stop(): void }[]
  readonly #stopping = new AbortController()
  /** The jobs that this Launcher has submitted. */
  readonly #own = new Set<string>()
  readonly #busy = new Set<string>()
  #expiries: NodeJS.Timeout | undefined

  constructor(parts: KubernetesJobsParts) {
    const { api, log, cluster, watchSeconds: seconds } = parts
    const table = new JobTable({ log })
    const common = { api, log, seconds }
    const ours = { ...common, labelSelector: selectorOf(cluster) }
    this.#parts = parts
    this.#table = table
    this.#submission = new Submission(parts)
    // Each job may wait for its chores.
    setMaxListeners(0, this.#stopping.signal)
    this.#watches = [
      // Pods first, because a job without a pod would look as if it waited.
      new Watched({
        ...ours,
        path: api.path('api/v1', 'pods'),
        schema: apiPod,
        onSeen: (pod) => table.seePod(pod),
        onGone: (pod) => table.seePod(pod, true),
      }),
      new Watched({
        ...ours,
        path: api.path('apis/batch/v1', 'jobs'),
        schema: apiJob,
        onSeen: (job) => table.seeJob(job),
        onGone: (job) => table.loseJob(job),
      }),
      new Watched({
        ...common,
        path: api.path('api/v1', 'events'),
        schema: apiEvent,
        onlyNew: true,
        onSeen: (event) => table.seeEvent(event),
        onGone: () => {},
      }),
    ]
  }

  /** Loads all jobs, however long Kubernetes does not answer, because a job must not look as if it were gone. */
  async start(): Promise<void> {
    this.#table.listen(({ id }) => void this.#tidy(id))
    const [pods, jobs, events] = this.#watches
    await pods?.start()
    await jobs?.start()
    // Events only explain why a job waits, and the Launcher may not have access to them.
    void events?.start()
    for (const { record } of this.#table.all()) void this.#tidy(record.id)
    this.#expiries = setInterval(() => void this.#expire(), EXPIRE_EVERY).unref()
  }

  /** Stops following the jobs, which keep running. */
  stop(): void {
    clearInterval(this.#expiries)
    this.#stopping.abort()
    for (const watch of this.#watches) watch.stop()
  }

  /** Calls `listener` after each change of a job, until the returned function is called. */
  listen(listener: (job: KubernetesRecord) => void): () => void {
    return this.#table.listen(listener)
  }

  /** Looks for a job that another Launcher may have submitted just now. Never throws. */
  async recall({ jobId }: JobRequest): Promise<void> {
    if (this.#table.get(jobId) !== undefined || !/^atelier-[a-z0-9]{20}$/.test(jobId)) return
    const { api } = this.#parts
    try {
      const job = await api.get(api.path('apis/batch/v1', 'jobs', jobId), apiJob)
      if (job.metadata.labels[MARKS.cluster] !== this.#parts.cluster) return
      await this.#readPods(jobId)
      this.#table.seeJob(job)
    } catch {
      // Then the job is unknown here.
    }
  }

  /** Returns a job if the requesting user may see it. Otherwise throws a PluginError. */
  find({ jobId, username }: JobRequest): KnownJob {
    const known = this.#table.get(jobId)
    if (known !== undefined && maySee({ username }, known.record.user)) return known
    throw new PluginError(PLUGIN_ERROR.jobNotFound, 'This job does not exist.')
  }

  /** Returns one job, or with the id `*` all jobs that the requesting user may see. Throws a PluginError like `find`. */
  requested(request: JobRequest): readonly KubernetesRecord[] {
    if (request.jobId !== '*') return [this.find(request).record]
    const records = this.#table.list().map(({ record }) => record)
    return records.filter(({ user }) => maySee(request, user))
  }

  /** Submits a job. Throws a PluginError with a message for the user. */
  async submit(submitted: SubmittedJob): Promise<KubernetesRecord> {
    const job = await this.#submission.submit(submitted)
    const { name: jobId } = job.metadata
    this.#own.add(jobId)
    this.#table.seeJob(job)
    return this.find({ jobId, username: '*' }).record
  }

  /** Returns the addresses of a running job: that of its pod, and of its Service if it has one. Throws a PluginError. */
  async addresses(request: JobRequest): Promise<readonly string[]> {
    const { api } = this.#parts
    const { record, pods } = this.find(request)
    if (record.status !== 'Running') {
      throw new PluginError(PLUGIN_ERROR.jobNotRunning, 'The job is not running.')
    }
    const pod = startedPod([...pods.values()])?.pod.status.podIP
    const service = await api
      .get(api.path('api/v1', 'services', record.id), apiService)
      .catch(() => undefined)
    const addresses = [pod, service?.spec.clusterIP]
    return addresses.flatMap((address) => (address && address !== 'None' ? [address] : []))
  }

  /** Controls a job. Throws a PluginError if its state does not allow the operation, or if Kubernetes does not answer. */
  async control(request: JobRequest, operation: JobOperation): Promise<void> {
    try {
      // The last change may not have arrived yet.
      await this.#readPods(this.find(request).record.id)
      const known = this.find(request)
      const { status } = known.record
      const allowed = operation === 'cancel' ? 'Pending' : 'Running'
      if (isFinalStatus(status)) throw wrongState(status, operation)
      if (operation === 'suspend' || operation === 'resume') {
        throw new PluginError(PLUGIN_ERROR.notSupported, 'Kubernetes cannot suspend jobs.')
      }
      if (status !== allowed) throw wrongState(status, operation)
      if (operation === 'cancel') await this.#cancel(request)
      else await this.#end(known, operation)
    } catch (error) {
      if (isConflict(error)) return this.control(request, operation)
      throw asPluginError(error)
    }
  }

  /** Sends a signal to the program of a job. If that is impossible, the node of the job does it, which knows no details. */
  async #end({ record, pods }: KnownJob, how: 'stop' | 'kill'): Promise<void> {
    const { api } = this.#parts
    const metadata = startedPod([...pods.values()])?.pod.metadata
    if (metadata === undefined) throw wrongState(record.status, how)
    const { name, uid } = metadata
    const path = api.path('api/v1', 'pods', name)
    const change = async (spec: object) => {
      // With the version, a program that has just ended by itself does not count as killed.
      const { resourceVersion } = metadata
      const marked = { uid, resourceVersion, annotations: { [MARKS.ending]: how } }
      this.#table.seePod(await api.patch(path, { metadata: marked, ...spec }, apiPod))
    }
    if (how === 'kill') {
      await change({})
      if (await signalPod(api, name, 'KILL')) return
      await api.delete(path, { gracePeriodSeconds: 1, preconditions: { uid } })
    } else if (!(await signalPod(api, name, 'TERM'))) {
      // A node sends SIGTERM to a pod that is over its time limit, and keeps the pod.
      await change({ spec: { activeDeadlineSeconds: 1 } })
    }
  }

  /** Takes back the permit of a job, and makes sure that it had not started before. */
  async #cancel(request: JobRequest): Promise<void> {
    const { api } = this.#parts
    const { id } = this.find(request).record
    await this.#submission.withdraw(id)
    await this.#readPods(id)
    const { state } = this.find(request)
    if (state.status !== 'Pending') throw wrongState(state.status, 'cancel')
    const result = { ...state, status: 'Canceled', statusMessage: '' }
    const annotations = { [MARKS.result]: JSON.stringify(result) }
    const change = { metadata: { annotations }, spec: { parallelism: 0 } }
    this.#table.seeJob(await api.patch(api.path('apis/batch/v1', 'jobs', id), change, apiJob))
  }

  async #readPods(id: string): Promise<void> {
    const { api } = this.#parts
    const query = { labelSelector: `${MARKS.id}=${id}` }
    const { items } = await api.get(api.path('api/v1', 'pods'), pageOf(apiPod), { query })
    for (const pod of items) this.#table.seePod(pod)
  }

  /**
   * Does what a job needs after a change, once for all Launchers: takes back the permit after the start, and stores the
   * result, which must outlive the pod. Others do it if the Launcher that submitted the job does not.
   */
  async #tidy(id: string): Promise<void> {
    if (this.#busy.has(id) || !hasChores(this.#table.get(id))) return
    this.#busy.add(id)
    const { signal } = this.#stopping
    try {
      while (!signal.aborted) {
        if (!this.#own.has(id)) {
          await delay(CHORES_OF_OTHERS * (1 + Math.random()), undefined, { signal })
        }
        const known = this.#table.get(id)
        if (known === undefined || !hasChores(known)) return
        try {
          await this.#doChores(known)
        } catch (error) {
          if (error instanceof ApiRefusal && error.status === 404) return
          this.#parts.log.debug({ err: error, job: id }, 'Cannot update a job in Kubernetes')
          await delay(CHORES_OF_OTHERS, undefined, { signal })
        }
      }
    } catch {
      // The plugin stops, and another one continues.
    } finally {
      this.#busy.delete(id)
    }
  }

  async #doChores({ job, state, pods }: KnownJob): Promise<void> {
    const { api } = this.#parts
    const { name: id, annotations } = job.metadata
    const isEnded = isFinalStatus(state.status)
    if (!isEnded && startedPod([...pods.values()]) === undefined) {
      // The job has started once, but its pod is missing.
      await this.#readPods(id)
      const now = this.#table.get(id)
      if (now && startedPod([...now.pods.values()]) === undefined) this.#table.end(id)
      return
    }
    if (!annotations[MARKS.started]) await this.#submission.withdraw(id)
    const marks = {
      [MARKS.started]: 'true',
      ...(isEnded && { [MARKS.result]: JSON.stringify(state) }),
    }
    // Without parallelism, Kubernetes does not replace the pod of an ended job. A pod whose program has ended itself is never
    // replaced, but Kubernetes could delete it with its output.
    const mayBeReplaced = isEnded && ![...pods.values()].some(hasEndedItself)
    const change = {
      metadata: { annotations: marks },
      ...(mayBeReplaced && { spec: { parallelism: 0 } }),
    }
    this.#table.seeJob(await api.patch(api.path('apis/batch/v1', 'jobs', id), change, apiJob))
  }

  async #expire(): Promise<void> {
    this.#table.clean()
    const oldest = Date.now() - this.#parts.expiryMs()
    for (const { job, record } of this.#table.all()) {
      const isOld = isReleased(job)
        ? isFinalStatus(record.status) && Date.parse(record.lastUpdateTime) < oldest
        : Date.parse(job.metadata.creationTimestamp) < Date.now() - INCOMPLETE
      if (!isOld) continue
      this.#table.forget(record.id)
      this.#own.delete(record.id)
      await this.#submission.remove(record.id).catch((error: unknown) => {
        this.#parts.log.debug({ err: error, job: record.id }, 'Cannot remove an old job')
      })
    }
  }
}

/** Returns whether a job has a state that is not yet stored in Kubernetes. */
function hasChores(known: KnownJob | undefined): boolean {
  if (known === undefined) return false
  const { annotations } = known.job.metadata
  if (isFinalStatus(known.state.status)) return !annotations[MARKS.result]
  const hasStarted = startedPod([...known.pods.values()]) !== undefined
  return hasStarted !== Boolean(annotations[MARKS.started])
}

function wrongState(status: string, operation: string): PluginError {
  const message = `The job is ${status}, so ${operation} is not possible.`
  return new PluginError(PLUGIN_ERROR.invalidJobState, message)
}
