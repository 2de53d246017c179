import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../../../log.ts'
import { isFinalStatus } from '../../service/job.ts'
import { Semaphore } from '../../../system/semaphore.ts'
import { ApiRefusal, isRefusal, type KubernetesApi } from './api.ts'
import { type JobObjects, NO_PODS } from './job-objects.ts'
import { hasEndedItself, remainingPods, startedPod } from './job-state.ts'
import type { JobTable, KnownJob } from './job-table.ts'
import { encodeKept, keepsAll, logSourceOf, readEnd } from './kept-output.ts'
import { MARKS } from './labels.ts'
import { type Chore, nextChore } from './next-chore.ts'
import { apiPod } from './objects.ts'
import { isSession } from './pod-program.ts'
import { isConflict, type Submission } from './submission.ts'
import { backoff } from '../../../system/backoff.ts'

/** How long the Launcher that submitted a job has to do its chores, before others do them, in ms. */
const CHORES_OF_OTHERS = 5_000
const MAX_PAUSE = 300_000
/**
 * How long a pod stays after its output is safe, in ms. All Launchers see the kept output by then. A client that has read a
 * longer output gets the time to store it, or to read it again after a crash.
 */
const LINGER = { kept: 10_000, delivered: 60_000 }
/** How many logs to read at the same time. */
const LOGS_AT_ONCE = 4

interface ChoresDeps {
  readonly api: KubernetesApi
  readonly table: JobTable
  readonly objects: JobObjects
  readonly submission: Pick<Submission, 'withdraw'>
  /** Aborted when the plugin stops. */
  readonly signal: AbortSignal
  readonly log: Log
}

/**
 * Does what jobs need after a change, once for all Launchers. Others do it if the Launcher that submitted a job does not.
 * In the end only the Job is left, with the result and the end of the output.
 */
export class Chores {
  readonly #deps: ChoresDeps
  readonly #logs = new Semaphore({ atOnce: LOGS_AT_ONCE })
  /** The jobs that this Launcher has submitted. */
  readonly #own = new Set<string>()
  readonly #delivered = new Set<string>()
  readonly #busy = new Set<string>()

  constructor(deps: ChoresDeps) {
    this.#deps = deps
  }

  /** Notes that this Launcher has submitted a job. */
  adopt(id: string): void {
    this.#own.add(id)
  }

  /** Notes that a client has read the whole output of a job. */
  noteDelivery(id: string): void {
    this.#delivered.add(id)
    void this.tidy(id)
  }

  forget(id: string): void {
    this.#own.delete(id)
    this.#delivered.delete(id)
  }

  /** Does all chores that a job has now, however often they fail. Never throws. */
  async tidy(id: string): Promise<void> {
    if (this.#busy.has(id) || this.#next(id) === undefined) return
    this.#busy.add(id)
    const { signal, log } = this.#deps
    try {
      for (let failures = 0; !signal.aborted;) {
        if (!this.#own.has(id)) {
          await delay(CHORES_OF_OTHERS * (1 + Math.random()), undefined, { signal })
        }
        const next = this.#next(id)
        if (next === undefined) return
        try {
          await this.#do(next.chore, next.known)
        } catch (error) {
          if (isRefusal(error, 404)) return
          if (isConflict(error)) continue
          log.debug({ err: error, job: id }, 'Cannot update a job in Kubernetes')
          // A lost node may never send a log. All other chores only need the API.
          const retries = next.chore === 'close' ? failures++ : 0
          await delay(backoff(retries, CHORES_OF_OTHERS, MAX_PAUSE), undefined, { signal })
        }
      }
    } catch {
      // The plugin stops, and another one continues.
    } finally {
      this.#busy.delete(id)
    }
  }

  /** Stops the sidecars of an ended job. A node stops all containers of a pod that is over its time limit, and keeps the pod with its logs. */
  async stopSidecars(known: KnownJob): Promise<void> {
    const { api } = this.#deps
    for (const { metadata, status } of remainingPods(known.pods)) {
      const hasEnded = status.containerStatuses.every(({ state }) => state.terminated)
      if (hasEnded || status.phase === 'Failed') continue
      const path = api.path('api/v1', 'pods', metadata.name)
      await api.patch(path, { spec: { activeDeadlineSeconds: 1 } }, apiPod).catch((error) => {
        // If a policy refuses this, the sidecars end with the removal of the pod.
        if (!(error instanceof ApiRefusal)) throw error
      })
    }
  }

  #next(id: string): { readonly chore: Chore; readonly known: KnownJob } | undefined {
    const { table } = this.#deps
    const known = table.get(id)
    if (known === undefined) return undefined
    const volumeHolder = (user: string) => table.volumeHolder(user)
    const chore = nextChore(known, { isDelivered: this.#delivered.has(id), volumeHolder })
    return chore && { chore, known }
  }

  #do(chore: Chore, known: KnownJob): Promise<void> {
    switch (chore) {
      case 'store-state':
        return this.#storeState(known)
      case 'find-pod':
        return this.#findPod(known.record.id)
      case 'make-way':
        return this.#makeWay(known)
      case 'close':
        return this.#close(known.record.id)
      case 'remove-pods':
        return this.#removePods(known)
    }
  }

  async #storeState({ job, state, pods }: KnownJob): Promise<void> {
    const { objects, submission } = this.#deps
    const { name: id, annotations } = job.metadata
    const isEnded = isFinalStatus(state.status)
    if (!annotations[MARKS.started]) await submission.withdraw(id)
    const marks = {
      [MARKS.started]: 'true',
      ...(isEnded && { [MARKS.result]: JSON.stringify(state) }),
    }
    // Without parallelism, Kubernetes does not replace the pod of an ended job. A pod whose program has ended itself is never
    // replaced, but Kubernetes could delete it with its output.
    const mayBeReplaced = isEnded && ![...pods.values()].some(hasEndedItself)
    await objects.changeJob(id, {
      metadata: { annotations: marks },
      ...(mayBeReplaced && { spec: NO_PODS }),
    })
  }

  async #findPod(id: string): Promise<void> {
    const { objects, table } = this.#deps
    await objects.readPods(id)
    // Another Launcher may have stored the result and removed the pod.
    await objects.readJob(id)
    const now = table.get(id)
    if (now && startedPod([...now.pods.values()]) === undefined) table.end(id)
  }

  async #makeWay({ record, state }: KnownJob): Promise<void> {
    const { objects, submission } = this.#deps
    const statusMessage = 'A session or job needs your volume on another node.'
    await submission.withdraw(record.id)
    await objects.endJob(record.id, { ...state, status: 'Killed', statusMessage, since: '' })
  }

  async #close(id: string): Promise<void> {
    const { api, objects, table } = this.#deps
    // Without this, a pod that has not been reported yet would count as one without output.
    await objects.readPods(id)
    const known = table.get(id)
    if (known === undefined) return
    // That would fail the Job. The sidecars of a successful program end with the removal of the pod.
    if (known.state.exitCode !== 0) await this.stopSidecars(known)
    await this.#deleteService(known)
    const kept = await this.#logs.take(() => readEnd(api, logSourceOf(known.pods)))
    // If another Launcher has been faster, the pod may be gone, and our copy empty.
    const { resourceVersion, annotations } = (await objects.readJob(id)).metadata
    if (annotations[MARKS.output]) return
    const store = (value: string) =>
      objects.changeJob(id, {
        metadata: { resourceVersion, annotations: { [MARKS.output]: value } },
      })
    await store(encodeKept(kept)).catch((error: unknown) => {
      if (!isRefusal(error, 422)) throw error
      // The Job has no room for it, so the output stays in the pod.
      return store(
        encodeKept({ skipped: kept.skipped + kept.bytes.length, bytes: Buffer.alloc(0) }),
      )
    })
  }

  async #deleteService({ record }: KnownJob): Promise<void> {
    const { api } = this.#deps
    if (!isSession(record) && record.details.exposedPorts === undefined) return
    await api.delete(api.path('api/v1', 'services', record.id))
  }

  async #removePods(known: KnownJob): Promise<void> {
    const { api, objects, signal } = this.#deps
    const isKept = keepsAll(known.job) || isSession(known.record)
    await delay(isKept ? LINGER.kept : LINGER.delivered, undefined, { signal })
    const now = this.#next(known.record.id)?.known
    if (now === undefined) return
    // Kubernetes before 1.26 forgets deleted pods, and would create another one.
    await objects.changeJob(known.record.id, { spec: NO_PODS })
    for (const { metadata, status } of remainingPods(now.pods)) {
      // Kubernetes deletes a running pod of such a Job itself. If we were faster, the Job would fail.
      if (status.phase === 'Running' && now.state.exitCode === 0) continue
      await api.delete(api.path('api/v1', 'pods', metadata.name))
    }
  }
}
