import { z } from 'zod'
import type { Log } from '../../../log.ts'
import { isFinalStatus } from '../../service/job.ts'
import { type JobRecord, jobRecord } from '../kit/job-record.ts'
import {
  type JobState,
  POD_MISSING,
  remainingPods,
  startedPod,
  toJobState,
  type SeenPod,
} from './job-state.ts'
import { isHelper, MARKS } from './labels.ts'
import type { ApiEvent, ApiJob, ApiPod } from './objects.ts'
import { isReleased } from './submission.ts'

const submittedRecord = jobRecord
  .pick({ name: true, user: true, uid: true, tags: true, details: true, submissionTime: true })
  .extend({
    resourceProfile: z.string(),
    resourceLimits: jobRecord.shape.resourceLimits,
    memoryMib: z.number().nullable(),
  })

/** A job as the Launcher gets it, with the node that runs it. */
export interface KubernetesRecord extends JobRecord {
  readonly host: string
  /** Why the job waits, while it is Pending. */
  readonly waitsFor?: string | undefined
  readonly endsAt?: string | undefined
}

export interface KnownJob {
  readonly job: ApiJob
  readonly submitted: z.output<typeof submittedRecord>
  readonly pods: ReadonlyMap<string, SeenPod>
  readonly state: JobState
  readonly record: KubernetesRecord
}

/** Returns the pod of a job that has not ended, if it has a node and a volume that only one node can mount. */
export function podWithVolume({ state, pods }: KnownJob): ApiPod | undefined {
  if (isFinalStatus(state.status)) return undefined
  return remainingPods(pods).find(
    ({ metadata, spec }) => metadata.labels[MARKS.volume] !== undefined && spec.nodeName !== '',
  )
}

/**
 * The jobs of this Launcher cluster, as Kubernetes last reported them. Jobs, pods and events arrive independently, in any
 * order.
 */
export class JobTable {
  readonly #log: Log
  readonly #jobs = new Map<string, KnownJob>()
  readonly #pods = new Map<string, Map<string, SeenPod>>()
  readonly #events = new Map<string, ApiEvent>()
  readonly #listeners = new Set<(job: KubernetesRecord) => void>()

  constructor({ log }: { log: Log }) {
    this.#log = log
  }

  /** Calls `listener` after each change of a job's state, until the returned function is called. */
  listen(listener: (job: KubernetesRecord) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Returns the jobs whose submission is complete. */
  list(): KnownJob[] {
    return [...this.#jobs.values()].filter(({ job }) => isReleased(job))
  }

  /** Returns all jobs, also those whose submission broke off. */
  all(): KnownJob[] {
    return [...this.#jobs.values()]
  }

  get(id: string): KnownJob | undefined {
    const known = this.#jobs.get(id)
    return known && isReleased(known.job) ? known : undefined
  }

  /** Returns the pod of a session or job of this user that holds the user's volume on its node. */
  volumeHolder(user: string): ApiPod | undefined {
    const work = this.list().filter(({ record }) => record.user === user && !isHelper(record))
    return work.map(podWithVolume).find((pod) => pod !== undefined)
  }

  seeJob(job: ApiJob): void {
    const id = job.metadata.name
    let known = this.#jobs.get(id)
    if (known !== undefined && known.job.metadata.uid !== job.metadata.uid) {
      this.forget(id)
      known = undefined
    }
    // An answer to our own request may be newer than the watch.
    if (known !== undefined && isOlder(job, known.job)) return
    const submitted = known?.submitted ?? this.#read(job)
    if (submitted !== undefined) this.#update(id, { job, submitted })
  }

  /** A job that was deleted in Kubernetes stays in the list, with its end. */
  loseJob({ metadata: { name: id } }: ApiJob): void {
    const known = this.#jobs.get(id)
    if (known === undefined || !isReleased(known.job) || isFinalStatus(known.state.status)) {
      this.forget(id)
      return
    }
    const message = 'The job was deleted in Kubernetes.'
    this.end(id, { ...known.state, status: 'Killed', statusMessage: message, since: '' })
  }

  seePod(pod: ApiPod, isGone = isRemovedByForce(pod)): void {
    const id = pod.metadata.labels[MARKS.id]
    if (id === undefined) return
    const pods = this.#pods.get(id) ?? new Map<string, SeenPod>()
    const before = pods.get(pod.metadata.name)
    if (before !== undefined && (before.isGone || isOlder(pod, before.pod))) return
    const hasStarted = before !== undefined && startedPod([before]) !== undefined
    const shown = hasStarted ? withContainers(pod, before.pod) : pod
    this.#pods.set(id, pods.set(pod.metadata.name, { pod: shown, isGone, hasStarted }))
    this.#refresh(id)
  }

  /** Keeps the last event about a job or its pod, if we know the job. The eviction of a pod outlasts its later events. */
  seeEvent(event: ApiEvent): void {
    const [id = ''] = /^atelier-[a-z0-9]{20}/.exec(event.involvedObject.name) ?? []
    if (id === '') return
    const before = this.#events.get(id)
    const isOfNewPod =
      event.involvedObject.kind === 'Pod' &&
      event.involvedObject.name !== before?.involvedObject.name
    if (before?.reason === 'Evicted' && !isOfNewPod) return
    this.#events.set(id, event)
    this.#refresh(id)
  }

  /** Ends a job for a reason that its objects do not show. */
  end(id: string, state: JobState = POD_MISSING): void {
    const known = this.#jobs.get(id)
    if (known !== undefined) this.#update(id, { ...known, state })
  }

  forget(id: string): void {
    this.#jobs.delete(id)
    this.#pods.delete(id)
    this.#events.delete(id)
  }

  /** Removes events and deleted pods of jobs that do not exist. Other pods stay, because their job may be reported later. */
  clean(): void {
    for (const id of this.#events.keys()) if (!this.#jobs.has(id)) this.#events.delete(id)
    for (const [id, pods] of this.#pods) {
      const areGone = [...pods.values()].every(({ isGone }) => isGone)
      if (areGone && !this.#jobs.has(id)) this.#pods.delete(id)
    }
  }

  #refresh(id: string): void {
    const known = this.#jobs.get(id)
    if (known !== undefined) this.#update(id, known)
  }

  #read({ metadata }: ApiJob): KnownJob['submitted'] | undefined {
    try {
      return submittedRecord.parse(JSON.parse(metadata.annotations[MARKS.record] ?? ''))
    } catch (error) {
      this.#log.error({ err: error, job: metadata.name }, 'Cannot read a job in Kubernetes')
      return undefined
    }
  }

  #update(
    id: string,
    { job, submitted, state: given }: Pick<KnownJob, 'job' | 'submitted'> & { state?: JobState },
  ): void {
    const before = this.#jobs.get(id)
    const pods = this.#pods.get(id) ?? new Map<string, SeenPod>()
    const seen = { job, pods: [...pods.values()], event: this.#events.get(id) }
    const wasFinal = before !== undefined && isFinalStatus(before.state.status)
    const isGiven = given !== undefined && isFinalStatus(given.status)
    const computed = () => toJobState({ ...seen, memoryMib: submitted.memoryMib })
    const state = wasFinal ? before.state : isGiven ? given : computed()
    const wasPending = before === undefined || before.state.status === 'Pending'
    const hasStarted = startedPod(seen.pods) !== undefined || state.exitCode !== null
    // A short job may have ended since the last report, but the Launcher expects each state.
    if (before && wasPending && hasStarted && isFinalStatus(state.status) && isReleased(job)) {
      const running = { ...state, status: 'Running' as const, statusMessage: '', exitCode: null }
      this.#put(id, { job, submitted, pods, state: running }, before)
    }
    this.#put(id, { job, submitted, pods, state }, this.#jobs.get(id))
  }

  #put(id: string, known: Omit<KnownJob, 'record'>, before: KnownJob | undefined): void {
    const { submitted, state, job } = known
    const { memoryMib: _, ...fields } = submitted
    const { since, ...shown } = state
    const isSame =
      before !== undefined &&
      isReleased(before.job) === isReleased(job) &&
      JSON.stringify(before.state) === JSON.stringify(state)
    const lastUpdateTime =
      since || (isSame ? before.record.lastUpdateTime : new Date().toISOString())
    const waitsFor = state.status === 'Pending' && state.statusMessage
    const record = {
      ...fields,
      ...shown,
      ...(waitsFor && { waitsFor }),
      id,
      pid: null,
      killRequested: false,
      lastUpdateTime,
    }
    this.#jobs.set(id, { ...known, record })
    if (isSame || !isReleased(job)) return
    for (const listener of this.#listeners) listener(record)
  }
}

/**
 * Returns whether Kubernetes has stopped waiting for the node of a deleted pod. The finalizer of the pod's Job keeps the
 * object until the node reports an end, which a lost node never does.
 */
function isRemovedByForce({ metadata }: ApiPod): boolean {
  return metadata.deletionGracePeriodSeconds === 0
}

/** A node may report the container of a pod that it removes as if it had not started. Until the pod ends, it still runs. */
function withContainers(pod: ApiPod, before: ApiPod): ApiPod {
  const hasEnded = ['Failed', 'Succeeded'].includes(pod.status.phase)
  if (hasEnded || startedPod([{ pod, isGone: false }]) !== undefined) return pod
  const { containerStatuses } = before.status
  return { ...pod, status: { ...pod.status, containerStatuses } }
}

type Versioned = { readonly metadata: { readonly resourceVersion: string; readonly uid: string } }

/** Returns whether `a` is an older version of the same object than `b`. */
function isOlder(a: Versioned, b: Versioned): boolean {
  const [one, other] = [a.metadata.resourceVersion, b.metadata.resourceVersion]
  // Versions are numbers in all known servers. If they were not, each report would count as new.
  const areNumbers = /^\d+$/.test(one) && /^\d+$/.test(other)
  return a.metadata.uid === b.metadata.uid && areNumbers && BigInt(one) < BigInt(other)
}
