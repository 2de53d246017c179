import { setTimeout as delay } from 'node:timers/promises'
import { asAtelierError, type AtelierError } from '../errors.ts'
import { ImageNotReady } from '../images/site-images.ts'
import type { Ending } from '../launcher/end-job.ts'
import { isFinalStatus, type Run, newClusterJobId } from '../launcher/service/job.ts'
import { runningTime } from '../system/running-time.ts'
import { noResponseSentence, unavailableSentence } from './lost-sentences.ts'
import { nextStep, type Step } from './next-step.ts'
import { type Location, savesWorkspace, type Session, type StartFailure } from './session.ts'
import { isFinal } from '../placement/session-state.ts'
import { runFinder, type SessionRuns } from './session-runs.ts'
import { SessionOrphans, type SessionOrphansDeps } from './take-back/session-orphans.ts'
import type { SessionChanges, SessionStore } from './session-store.ts'
import { isSaving, type Save, savingSentence, withReport } from './workspace-saves.ts'
import { MissingAccount } from '../system/accounts/missing-account.ts'
import type { HintedTask, Task } from '../system/task.ts'
import { willResume } from './maintenance-stops.ts'
import { afterServerFailure } from './server-failures.ts'
import { toStartFailure, withFirstTry } from './start-failure.ts'

/** A session that has waited this long for its run does not start any more, in ms. */
const START_WITHIN_MS = 12 * 3_600_000
/** The shortest time between two changes of a row that report the progress of a save, in ms. */
const PROGRESS_MS = 1000

const EXPOSED = {
  reason:
    'Other accounts on the same host can use this app with your rights, because its port answers without a secret. Please tell an administrator.',
  reasonCode: 'exposed',
} as const

interface ReconciledRuns extends Pick<
  SessionRuns,
  'list' | 'submit' | 'isReady' | 'lastLines' | 'savedBytes' | 'copyOf'
> {
  /** Returns where the session's run listens; undefined if that is not known yet. */
  location(run: Run, session: Session): Promise<Location | undefined>
  /** Ends a run in any status. With `session`, the session must not have changed since its row was read. */
  end(run: Run, ending: Ending, session?: Session): Promise<void>
  isExposed?: SessionRuns['isExposed']
  programs?: SessionRuns['programs']
  /** Decides the next step; `nextStep` by default. */
  next?: typeof nextStep
}

/**
 * Returns the name of the task that manages the sessions in a Launcher cluster; null is the default
 * one.
 */
export function reconcilerOf(cluster: string | null): HintedTask {
  return cluster === null ? 'reconcile-sessions' : `reconcile-sessions-${cluster}`
}

interface ReconcileSessionsDeps extends SessionOrphansDeps {
  readonly store: SessionStore
  readonly runs: ReconciledRuns
  /** Missing for external clusters, where a start does not depend on its node. */
  readonly starts?: {
    /** Moves a session to another node. Returns false if it must fail instead. */
    retry(session: Session, failure: StartFailure): Promise<boolean>
    succeeded(session: Session): Promise<void>
  }
  readonly again: (id: string) => void
}

/**
 * Brings each session of this node in one Launcher cluster to the state that its row requests. Every
 * step can be repeated, so a crash at any point is harmless.
 */
export class ReconcileSessions implements Task {
  readonly name: string
  readonly period = 2000
  readonly #deps: ReconcileSessionsDeps
  readonly #waiting: string
  readonly #busy = new Set<string>()
  /** When the IDE was first probed in its current state, or asked to stop, in running time. */
  readonly #waitingSince = new Map<string, number>()
  readonly #saves = new Map<string, Save | undefined>()
  readonly #orphans: SessionOrphans

  constructor(deps: ReconcileSessionsDeps) {
    this.#deps = deps
    this.name = reconcilerOf(deps.cluster)
    this.#orphans = new SessionOrphans(deps)
    this.#waiting = noResponseSentence(deps.cluster)
  }

  /**
   * Starts the next step of each session that needs one, or only of those with these `ids`. A long step does not delay
   * other sessions.
   */
  async run(signal: AbortSignal, ids?: ReadonlySet<string>): Promise<void> {
    if (ids === undefined) await this.#orphans.writeBack()
    // Read the rows first, so that the list of runs cannot miss the run of a session.
    const sessions = this.#deps.sessionCache.some(ids).filter((each) => this.#deps.isOwn(each))
    const probeKeys = new Set(sessions.map(probeKey))
    for (const known of [this.#waitingSince, this.#saves]) {
      for (const key of known.keys())
        if (isAbout(key, ids) && !probeKeys.has(key)) known.delete(key)
    }
    const runs = await this.#deps.runs.list(ids).catch(async (error: unknown) => {
      await this.#recordWaitReason(sessions)
      throw error
    })
    const runOf = runFinder(runs)
    for (const session of sessions) {
      if (this.#busy.has(session.id)) continue
      const since = this.#waitingSince.get(probeKey(session))
      const run = runOf(session)
      const now = runningTime()
      const step =
        this.#deps.runs.next?.(session, run, now, since, this.#deps.limits()) ??
        nextStep(session, run, now, since, this.#deps.limits())
      if (step.do !== 'nothing') void this.#take(session, step, signal)
    }
    if (ids === undefined) await this.#orphans.check(runs)
  }

  /** Takes back the sessions that the database has forgotten. Returns false if one is left. Throws like `run`. */
  async takeBack(): Promise<boolean> {
    return (await this.#orphans.writeBack()) && this.#orphans.check(await this.#deps.runs.list())
  }

  async #take(session: Session, step: Step, signal: AbortSignal): Promise<void> {
    this.#busy.add(session.id)
    let goesOn = false
    try {
      await this.#do(session, step, signal)
      goesOn = step.do === 'probe'
    } catch (error) {
      if (!signal.aborted) await this.#failed(session, step, asAtelierError(error))
    } finally {
      this.#busy.delete(session.id)
    }
    const isChanged = (this.#deps.sessionCache.get(session.id)?.version ?? 0) > session.version
    if (!signal.aborted && (isChanged || goesOn)) this.#deps.again(session.id)
  }

  async #do(session: Session, step: Step, signal: AbortSignal): Promise<void> {
    if (step.do === 'submit' && Date.now() - session.stateAt.getTime() > START_WITHIN_MS) {
      // The row may come from a backup, and the Launcher may have forgotten that the session ran.
      const reason = 'It did not start within 12 hours. Start it again if you still need it.'
      await this.#write(session, { state: 'Failed', reason })
    } else if (step.do === 'submit') {
      const run = await this.#deps.runs.submit(session)
      await this.#write(session, { jobId: run.id, ...newClusterJobId(session, run), reason: null })
    } else if (step.do === 'note-id' || (step.do === 'probe' && session.jobId !== step.run.id)) {
      // A simultaneous change of the row, such as a new name, prevented the run's id from being
      // written. Or the id has changed with the default cluster.
      await this.#write(session, { jobId: step.run.id })
    } else if (step.do === 'probe') {
      await this.#awaitReady(session, step.run, signal)
    } else if (
      (step.do === 'stop' || step.do === 'kill') &&
      (await this.#isSaving(session, signal))
    ) {
      await delay(PROGRESS_MS, undefined, { signal })
    } else if (step.do === 'kill') {
      await this.#deps.runs.end(step.run, 'kill', session)
    } else if (step.do === 'stop') {
      if (this.#waitingSince.has(probeKey(session))) return
      await this.#deps.runs.end(step.run, 'stop', session)
      this.#waitingSince.set(probeKey(session), runningTime())
    } else if (step.do === 'recover') {
      await this.#write(session, afterServerFailure(session, new Date(step.run.lastUpdateTime)))
    } else if (step.do === 'set') {
      const logTail = step.withLog
        ? await this.#deps.runs.lastLines(session, step.withLog)
        : undefined
      // Kill the run before the row is final: the owner can remove a final session at once, and
      // then the run would be unknown.
      if (step.withLog && !isFinalStatus(step.withLog.status)) {
        await this.#deps.runs.end(step.withLog, 'kill', session)
      }
      const failure = toStartFailure(step)
      if (failure && (await this.#deps.starts?.retry(session, failure))) return
      await this.#write(session, {
        state: step.state,
        reason: failure ? withFirstTry(session, failure.reason) : step.reason,
        reasonCode: step.reasonCode ?? null,
        ...(step.stopCode && { stopReason: step.reason, stopCode: step.stopCode }),
        ...(isFinal(step.state) && { location: null }),
        ...(logTail !== undefined && { logTail }),
        ...newClusterJobId(session, step.withLog ?? {}),
      })
    }
  }

  /** Returns whether a stopping IDE is saving its workspace and needs more time. Shows its owner the progress. */
  async #isSaving(session: Session, signal: AbortSignal): Promise<boolean> {
    if (!savesWorkspace(session) || session.desired !== 'stopped') return false
    const key = probeKey(session)
    const bytes = await this.#deps.runs.savedBytes(session, signal)
    const now = runningTime()
    // Another node, or this one before its restart, has asked for the stop. A second request would kill a run on another host.
    if (bytes !== undefined && !this.#waitingSince.has(key)) this.#waitingSince.set(key, now)
    const save = withReport(this.#saves.get(key), bytes ?? 0, now)
    this.#saves.set(key, save)
    if (save === undefined || !isSaving(save, now)) return false
    const why = willResume(session) ? `${session.stopReason} ` : ''
    const reason = why + savingSentence(save)
    if (reason !== session.reason) await this.#write(session, { reason })
    return true
  }

  // Probes repeatedly within one step, so that the state changes at most 0.1 s after the IDE is
  // ready.
  async #awaitReady(session: Session, run: Run, signal: AbortSignal): Promise<void> {
    const since = this.#waitingSince.get(probeKey(session)) ?? runningTime()
    this.#waitingSince.set(probeKey(session), since)
    const deadline = Date.now() + this.period
    let location: Location | undefined
    while (
      Date.now() < deadline &&
      this.#deps.sessionCache.get(session.id)?.version === session.version
    ) {
      location ??= await this.#deps.runs.location(run, session)
      if (location !== undefined && (await this.#deps.runs.isReady(session, location, signal))) {
        const isExposed = await (this.#deps.runs.isExposed?.(session, location, signal) ?? false)
        if (isExposed === undefined) return
        if (isExposed) {
          const facts = { session: session.id, app: session.ide, cluster: session.cluster }
          this.#deps.log.warn(facts, 'other accounts can use an app; run "atelier app check"')
        }
        const programs = (await this.#deps.runs.programs?.(run)) ?? null
        await this.#write(session, {
          state: 'Active',
          ...(isExposed ? EXPOSED : { reason: null }),
          location,
          jobId: run.id,
          ...newClusterJobId(session, run),
          programs,
        })
        await this.#deps.starts?.succeeded(session)
        return
      }
      await delay(probeDelay(runningTime() - since), undefined, { signal })
    }
  }

  async #write(session: Session, changes: SessionChanges): Promise<void> {
    const changed = await this.#deps.store.update(session.id, session.version, changes)
    if (changed === undefined) return
    this.#deps.sessionCache.apply([changed])
    if (changed.state === session.state) return
    this.#waitingSince.delete(probeKey(session))
    const { id, ide, state, reason } = changed
    const after_ms = changed.stateAt.getTime() - session.stateAt.getTime()
    this.#deps.log.info(
      { session: id, ide, state, reason, after_ms },
      'the state of a session changed',
    )
  }

  // If the Launcher or the database is unavailable, GPUs are in use or the image is missing, the step is retried.
  // All other errors of a start are permanent on this node.
  async #failed(session: Session, step: Step, error: AtelierError): Promise<void> {
    if (error.code === 'GPUS_IN_USE' || error instanceof ImageNotReady)
      return this.#recordWaitReason([session], error.message)
    this.#deps.log.warn(
      { err: error, session: session.id, step: step.do },
      'a step of a session failed',
    )
    if (step.do !== 'submit' || error.code === 'DATABASE_UNAVAILABLE') return
    if (error.code === 'LAUNCHER_UNAVAILABLE')
      return this.#recordWaitReason([session], unavailableSentence(error, this.#deps.cluster))
    await this.#refused(session, error).catch(() => undefined)
  }

  async #refused(session: Session, error: AtelierError): Promise<void> {
    const { code, message: reason } = error
    // Atelier finds a user's versions in the user's own shell.
    const ranUserCode = code === 'VERSION_UNUSABLE'
    const lacksAccount = error instanceof MissingAccount
    const failure = { reason, reasonCode: null, ranUserCode, lacksAccount }
    if (await this.#deps.starts?.retry(session, failure)) return
    await this.#write(session, { state: 'Failed', reason: withFirstTry(session, reason) })
  }

  async #recordWaitReason(sessions: readonly Session[], reason = this.#waiting): Promise<void> {
    for (const session of sessions) {
      const isWaiting = session.state === 'Starting' && session.jobId === null
      if (!isWaiting || session.reason === reason) continue
      await this.#write(session, { reason }).catch(() => undefined)
    }
  }
}

/**
 * Identifies one start of a session in one state. After a restart on another node, the session may
 * return to this one.
 */
function probeKey({ id, epoch, state }: Pick<Session, 'id' | 'epoch' | 'state'>): string {
  return `${id}.${epoch}.${state}`
}

function isAbout(key: string, ids: ReadonlySet<string> | undefined): boolean {
  return ids?.has(key.slice(0, key.indexOf('.'))) ?? true
}

/**
 * Returns the delay in ms before the IDE is probed again after `elapsed` ms: a tenth of that time,
 * which adds little to any start and avoids frequent probes of slow ones.
 */
export function probeDelay(elapsed: number): number {
  return Math.min(Math.max(elapsed / 10, 10), 100)
}
