import { setMaxListeners } from 'node:events'
import type { Log } from '../../../log.ts'
import { isFinalStatus, type JobOperation } from '../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import {
  jobNotFound,
  type JobRequest,
  maySee,
  requireRunning,
  wrongState,
} from '../kit/job-record.ts'
import { Chores } from './chores.ts'
import { JobObjects } from './job-objects.ts'
import { startedPod } from './job-state.ts'
import { JobTable, type KnownJob, type KubernetesRecord } from './job-table.ts'
import { isHelper, MARKS, selectorOf } from './labels.ts'
import { apiEvent, apiJob, apiPod, apiService, pageSchema } from './objects.ts'
import {
  asPluginError,
  isConflict,
  isReleased,
  Submission,
  type SubmissionDeps,
} from './submission.ts'
import { signalPod } from './pod-signals.ts'
import { Watched } from './watched.ts'

interface KubernetesJobsDeps extends Omit<SubmissionDeps, 'volumeHolder'> {
  readonly log: Log
  /** After how many seconds Kubernetes ends each watch. */
  readonly watchSeconds: number
}

const EXPIRE_EVERY = 60_000
/** How long a submission that broke off can still be completed, in ms. */
const INCOMPLETE = 3_600_000
/** How long sidecars may keep the resources of an ended job whose output nothing reads, in ms. */
const UNREAD = 600_000

/**
 * The jobs of a Launcher cluster on Kubernetes. All state is there, so every Launcher knows the jobs of all others, and none
 * of them is needed for a job to run.
 */
export class KubernetesJobs {
  readonly #deps: KubernetesJobsDeps
  readonly #table: JobTable
  readonly #submission: Submission
  readonly #watches: readonly { start(): Promise<void>; stop(): void }[]
  readonly #stopping = new AbortController()
  readonly #objects: JobObjects
  readonly #chores: Chores
  #expiries: NodeJS.Timeout | undefined

  constructor(deps: KubernetesJobsDeps) {
    const { api, log, cluster, watchSeconds: seconds } = deps
    const table = new JobTable({ log })
    const common = { api, log, seconds }
    const ours = { ...common, labelSelector: selectorOf(cluster) }
    this.#deps = deps
    this.#table = table
    const { signal } = this.#stopping
    const submission = new Submission({
      ...deps,
      volumeHolder: (user) => table.volumeHolder(user),
    })
    const objects = new JobObjects({ api, table, signal })
    this.#submission = submission
    this.#objects = objects
    this.#chores = new Chores({ api, table, objects, submission, signal, log })
    // Each job may wait for its chores.
    setMaxListeners(0, signal)
    this.#watches = [
      // Pods first, because a job without a pod would look as if it waited.
      new Watched({
        ...ours,
        path: api.path('api/v1', 'pods'),
        schema: apiPod,
        onSeen: (pod) => void objects.enterPod(pod),
        onGone: (pod) => void objects.enterPod(pod, true),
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
    this.#table.listen((record) => this.#tidyAfter(record))
    const [pods, jobs, events] = this.#watches
    await pods?.start()
    await this.#readEvents('Evicted')
    await jobs?.start()
    // The Launcher may not have access to events.
    void events?.start().then(() => this.#readRefusals())
    for (const { record } of this.#table.all()) void this.#chores.tidy(record.id)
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
    const { api } = this.#deps
    try {
      const job = await api.get(api.path('apis/batch/v1', 'jobs', jobId), apiJob)
      if (job.metadata.labels[MARKS.cluster] !== this.#deps.cluster) return
      await this.#objects.readPods(jobId)
      this.#table.seeJob(job)
    } catch {
      // Then the job is unknown here.
    }
  }

  /** Returns a job if the requesting user may see it. Otherwise throws a PluginError. */
  find({ jobId, username }: JobRequest): KnownJob {
    const known = this.#table.get(jobId)
    if (known !== undefined && maySee({ username }, known.record.user)) return known
    throw jobNotFound()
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
    this.#chores.adopt(jobId)
    this.#table.seeJob(job)
    return this.find({ jobId, username: '*' }).record
  }

  /** Reads a job again, and returns it; undefined if that is impossible. */
  async reread(id: string): Promise<KnownJob | undefined> {
    await this.#objects.readJob(id).catch(() => undefined)
    return this.#table.get(id)
  }

  /** Notes that a client has read the whole output of a job, so that its pod can be removed. */
  noteDelivery(id: string): void {
    this.#chores.noteDelivery(id)
  }

  /** Returns the addresses of a running job: that of its pod, and of its Service if it has one. Throws a PluginError. */
  async addresses(request: JobRequest): Promise<readonly string[]> {
    const { api } = this.#deps
    const { record, pods } = this.find(request)
    requireRunning(record)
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
      await this.#objects.readPods(this.find(request).record.id)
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
    const { api } = this.#deps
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
    const { id } = this.find(request).record
    await this.#submission.withdraw(id)
    await this.#objects.readPods(id)
    const { state } = this.find(request)
    if (state.status !== 'Pending') throw wrongState(state.status, 'cancel')
    await this.#objects.endJob(id, { ...state, status: 'Canceled', statusMessage: '' })
  }

  /** Starts the chores after a change of a job. If the job has got a node, the user's helper may have to make way. */
  #tidyAfter({ id, user, status, host }: KubernetesRecord): void {
    void this.#chores.tidy(id)
    if (host === '' || isFinalStatus(status)) return
    for (const { record } of this.#table.list()) {
      if (record.user === user && isHelper(record)) void this.#chores.tidy(record.id)
    }
  }

  /** Reads why waiting jobs have no pod, because Kubernetes repeats that only after minutes. Never throws. */
  async #readRefusals(): Promise<void> {
    const isRefused = ({ state, pods }: KnownJob) => state.status === 'Pending' && pods.size === 0
    if (this.#table.list().some(isRefused)) await this.#readEvents('FailedCreate')
  }

  /** Reads earlier events with this reason, because the watch reports only new ones. */
  async #readEvents(reason: string): Promise<void> {
    const { api } = this.#deps
    const query = { fieldSelector: `reason=${reason}` }
    const path = api.path('api/v1', 'events')
    const page = await api.get(path, pageSchema(apiEvent), { query }).catch(() => undefined)
    for (const event of page?.items ?? []) this.#table.seeEvent(event)
  }

  async #expire(): Promise<void> {
    this.#table.clean()
    const oldest = Date.now() - this.#deps.expiryMs()
    for (const known of this.#table.all()) {
      const { job, record } = known
      if (isFinalStatus(record.status) && Date.parse(record.lastUpdateTime) < Date.now() - UNREAD) {
        await this.#chores.stopSidecars(known).catch(() => undefined)
      }
      const isOld = isReleased(job)
        ? isFinalStatus(record.status) && Date.parse(record.lastUpdateTime) < oldest
        : Date.parse(job.metadata.creationTimestamp) < Date.now() - INCOMPLETE
      if (!isOld) continue
      this.#table.forget(record.id)
      this.#chores.forget(record.id)
      await this.#submission.remove(record.id).catch((error: unknown) => {
        this.#deps.log.debug({ err: error, job: record.id }, 'Cannot remove an old job')
      })
    }
  }
}
