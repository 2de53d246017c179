import type { Ending } from '../../launcher/end-job.ts'
import { AGENT_TAG, isFinalStatus, type Run } from '../../launcher/service/job.ts'
import type { Log } from '../../log.ts'
import { runningTime } from '../../system/running-time.ts'
import type { StepLimits } from '../next-step.ts'
import { type OrphanFacts, orphanStep } from './orphan-step.ts'
import { readSome, type SessionCache } from '../session-cache.ts'
import { type SessionCopy, sessionOfCopy } from './session-copy.ts'
import type { SessionRun } from '../session-runs.ts'
import type { SessionStore } from '../session-store.ts'
import type { Location, Session } from '../session.ts'

/** The reason of a run that the database has never seen end. */
const ENDED_UNSEEN = 'It has ended. The reason was lost in a failover or restore of the database.'

export interface SessionOrphansDeps {
  readonly node: string
  /** The Launcher cluster; null for the default one. */
  readonly cluster: string | null
  /** True for the sessions of this node in that cluster. */
  readonly isOwn: (session: Session) => boolean
  readonly store: Pick<SessionStore, 'some' | 'removals' | 'takeBack'>
  readonly sessionCache: SessionCache
  readonly runs: {
    copyOf(found: SessionRun): Promise<SessionCopy | undefined>
    location(run: Run, session: Session): Promise<Location | undefined>
    end(run: Run, ending: Ending): Promise<void>
  }
  readonly limits: () => StepLimits
  readonly log: Log
}

/**
 * Handles the sessions of one Launcher cluster that differ from their rows. It takes back those that the database has
 * forgotten, and stops those that were stopped, removed or replaced while this node was away.
 */
export class SessionOrphans {
  readonly #deps: SessionOrphansDeps
  /** When each run was first asked to stop, in running time. */
  readonly #stoppedAt = new Map<string, number>()
  /** The runs that carry no valid copy of their row. */
  readonly #withoutCopy = new Set<string>()

  constructor(deps: SessionOrphansDeps) {
    this.#deps = deps
  }

  /** Writes the sessions of this node that the database has forgotten, from memory. Returns false if one is left. Never rejects. */
  async writeBack(): Promise<boolean> {
    const { sessionCache, isOwn } = this.#deps
    for (const session of sessionCache.forgotten().filter(isOwn)) {
      await this.#write(session, 'memory').catch((error: unknown) =>
        this.#failed(session.id, error),
      )
    }
    return !sessionCache.forgotten().some(isOwn)
  }

  /** Compares all runs of the Launcher cluster with their rows. Returns false if one is still to be taken back. Throws DATABASE_UNAVAILABLE. */
  async check(all: readonly SessionRun[]): Promise<boolean> {
    const { cluster, store, sessionCache, isOwn } = this.#deps
    // The Launcher's default cluster may be an external one, which has its own reconciler.
    const runs = all.filter(({ run }) => cluster !== null || !run.tags.includes(AGENT_TAG))
    const listed = new Set(runs.map(({ run }) => run.id))
    for (const known of [this.#stoppedAt, this.#withoutCopy]) {
      for (const id of known.keys()) if (!listed.has(id)) known.delete(id)
    }
    const newest = newestEpochs(runs)
    const factsOf = (found: SessionRun, row?: Session, removedAt?: number): OrphanFacts => ({
      row,
      removedAt,
      isOwn: row !== undefined && isOwn(row),
      newest: newest.get(ownerKey(found)) ?? found.epoch,
    })
    const doubtful = runs.filter(
      (found) =>
        orphanStep(found, factsOf(found, sessionCache.get(found.session))).do !== 'nothing',
    )
    if (doubtful.length === 0) return true
    // The cache may be out of date. Read the rows first, so that a removal in between is not missed.
    const ids = doubtful.map(({ session }) => session)
    const rows = new Map((await store.some(ids)).map((row) => [row.id, row]))
    const removals = await store.removals(ids)
    const steps = doubtful.map(async (found) => {
      const row = rows.get(found.session)
      const step = orphanStep(found, factsOf(found, row, removals.get(found.session)))
      try {
        if (step.do === 'stop') await this.#stop(found, step.why)
        return step.do !== 'take-back' || (await this.#takeBack(found, row))
      } catch (error) {
        this.#failed(found.session, error)
        return step.do === 'stop'
      }
    })
    return (await Promise.all(steps)).every(Boolean)
  }

  async #stop({ run, session, epoch }: SessionRun, why: string): Promise<void> {
    const { runs, limits, log } = this.#deps
    const since = this.#stoppedAt.get(run.id)
    if (since === undefined) {
      this.#stoppedAt.set(run.id, runningTime())
      log.warn({ session, job: run.id, epoch }, `stopping the job of a ${why} session`)
    }
    const waited = since === undefined ? 0 : runningTime() - since
    await runs.end(run, waited > limits().stopTimeout ? 'kill' : 'stop')
  }

  /** Returns false if the row could not be written yet. */
  async #takeBack(found: SessionRun, row: Session | undefined): Promise<boolean> {
    const { node, runs, limits } = this.#deps
    const { run } = found
    const copy = await this.#copyOf(found)
    if (copy === undefined) return true
    const { clusterJobId } = run
    const session: Session = {
      ...sessionOfCopy(copy, node, row),
      jobId: run.id,
      ...(clusterJobId !== undefined && { clusterJobId }),
    }
    if (isFinalStatus(run.status)) {
      const ended = { desired: 'stopped', state: 'Stopped', reason: ENDED_UNSEEN } as const
      return this.#write({ ...session, ...ended }, 'launcher')
    }
    // A run that has outlived the start timeout was ready once. As a starting session, a busy IDE could be killed.
    const hasStarted =
      run.status === 'Running' &&
      Date.now() - Date.parse(run.lastUpdateTime) > limits().startTimeout
    const location = hasStarted ? await runs.location(run, session) : undefined
    return this.#write({ ...session, ...(location && { state: 'Active', location }) }, 'launcher')
  }

  async #copyOf(found: SessionRun): Promise<SessionCopy | undefined> {
    const { runs, cluster, log } = this.#deps
    const { run, session } = found
    if (this.#withoutCopy.has(run.id)) return undefined
    const copy = await runs.copyOf(found)
    if (copy?.cluster === cluster) return copy
    this.#withoutCopy.add(run.id)
    const about = { session, user: run.user, job: run.id }
    log.warn(about, 'the database has forgotten a run whose job has no copy of its row')
    return undefined
  }

  async #write(session: Session, from: 'memory' | 'launcher'): Promise<boolean> {
    const { store, log } = this.#deps
    const written = await store.takeBack(session)
    if (written !== undefined) {
      const { id, user, epoch, state } = written
      const about = { session: id, user, epoch, state, from }
      log.warn(about, 'took back a session that the database had forgotten')
    }
    await readSome([session.id], this.#deps)
    return written !== undefined
  }

  #failed(session: string, error: unknown): void {
    this.#deps.log.warn({ err: error, session }, 'cannot handle an orphaned session')
  }
}

/** Includes the user, because users can change the tags of their own runs on a batch system. */
function ownerKey({ run, session }: SessionRun): string {
  return `${run.user}/${session}`
}

function newestEpochs(runs: readonly SessionRun[]): ReadonlyMap<string, number> {
  const newest = new Map<string, number>()
  for (const found of runs) {
    newest.set(ownerKey(found), Math.max(found.epoch, newest.get(ownerKey(found)) ?? 0))
  }
  return newest
}
