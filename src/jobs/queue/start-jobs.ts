import type { Log } from '../../log.ts'
import type { GpuPool } from '../../placement/gpu-pool.ts'
import { type Lack, type Line, MAX_STARTS, planRoom } from '../../placement/room-plan.ts'
import { NO_ROOM } from '../../placement/room.ts'
import { runningTime } from '../../system/running-time.ts'
import type { JobStore } from '../job-store.ts'
import type { BusyJobs } from '../reconcile/busy-jobs.ts'
import type { LauncherLook } from '../reconcile/job-runs.ts'
import type { JobSteps } from '../reconcile/job-steps.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { TakeBackGate } from '../take-back/take-back-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import type { JobLimits, ReadyLines, Round } from './ready-lines.ts'
import type { ServerLoad } from './server-load.ts'
import { BLOCKED_BY_PARENTS, roomSentence } from './wait-sentences.ts'

/** How long idle parents may have all the memory before one of their children fails, in ms. */
const DEADLOCK_MS = 5 * 60_000

interface StartJobsDeps {
  readonly node: string
  readonly store: Pick<JobStore, 'handOver' | 'some'>
  readonly unfinished: RunningJobs
  readonly steps: JobSteps
  readonly busy: BusyJobs
  readonly ready: ReadyLines
  readonly load: ServerLoad
  readonly gate: Pick<TakeBackGate, 'isOpen'>
  readonly gpus: Pick<GpuPool, 'targets'>
  readonly limitsOf: (user: string) => Promise<JobLimits>
  readonly log: Log
}

/**
 * Starts the waiting jobs that fit on this server, also those of other nodes that lack room there. Only one round runs at a
 * time, and no other node starts a job here, so no room is given twice.
 */
export class StartJobs {
  readonly #deps: StartJobsDeps
  #requested: LauncherLook | undefined
  #isRunning = false
  #deadlockedSince: number | undefined

  constructor(deps: StartJobsDeps) {
    this.#deps = deps
  }

  /** Runs a round now, or after the current one. */
  request(look: LauncherLook, signal: AbortSignal): void {
    this.#requested = look
    if (!this.#isRunning) void this.#runRequested(signal)
  }

  async #runRequested(signal: AbortSignal): Promise<void> {
    this.#isRunning = true
    for (let look = this.#requested; look && !signal.aborted; look = this.#requested) {
      this.#requested = undefined
      await this.#runRound(look, signal).catch((error: unknown) => {
        if (!signal.aborted) this.#deps.log.warn({ err: error }, 'cannot start waiting jobs')
      })
    }
    this.#isRunning = false
  }

  async #runRound(look: LauncherLook, signal: AbortSignal): Promise<void> {
    const { node, unfinished, gate, gpus, load, busy } = this.#deps
    const mayStartHere = unfinished
      .lines()
      .some(([job]) => job.node === node || job.lacks === 'room')
    if (!mayStartHere || !(await gate.isOpen())) return
    const limits = new Map<string, JobLimits>()
    const lines = await this.#readyLines({ look, gpuTargets: await gpus.targets() }, limits, signal)
    const limitOf = (user: string) => limits.get(user)?.jobs ?? null
    const { starts, waits } = planRoom({
      ...load.facts(),
      lines,
      limitOf: (user) => limitOf(user) ?? Infinity,
      now: Date.now(),
    })
    const atLimit = new Set<string>()
    for (const { job, passesLimit } of starts) {
      if (atLimit.has(job.user)) continue
      const most = passesLimit ? null : limitOf(job.user)
      const turn = await busy.run(job, signal, () => this.#handOver(job, most))
      if (turn === 'waits') atLimit.add(job.user)
      // The next job need not wait for the Launcher's response.
      else if (turn) void busy.run(turn, signal, () => this.#deps.steps.act(turn, { do: 'submit' }))
    }
    for (const { job, lack } of waits)
      await busy.run(job, signal, () => this.#explain(job, lack, limitOf(job.user)))
    await this.#endDeadlock(waits.findLast(({ lack }) => lack === 'parents')?.job)
  }

  /** Adds the limits of the lines' users to `limits`. Skips the lines of a user whose limits are unknown. */
  async #readyLines(
    round: Round,
    limits: Map<string, JobLimits>,
    signal: AbortSignal,
  ): Promise<readonly Line<WorkbenchJob>[]> {
    const { node, unfinished, ready, load, busy, limitsOf } = this.#deps
    const isMeasured = load.isMeasured()
    const lines: Line<WorkbenchJob>[] = []
    for (const jobs of unfinished.lines().map((line) => line.slice(0, MAX_STARTS + 1))) {
      const [first] = jobs
      if (first === undefined || busy.has(first.id)) continue
      const line = await busy.run(first, signal, async () => {
        const own = limits.get(first.user) ?? (await limitsOf(first.user))
        limits.set(first.user, own)
        return first.node === node ? ready.ofOwn(jobs, own, round) : ready.ofOther(jobs, round)
      })
      if (line && (isMeasured || first.lacks !== 'room')) lines.push(line)
    }
    return lines
  }

  async #handOver(
    job: WorkbenchJob,
    most: number | null,
  ): Promise<WorkbenchJob | 'waits' | undefined> {
    const { node, store, unfinished, steps } = this.#deps
    const isOwn = job.node === node
    const turn = await store.handOver(job.id, job.version, most, isOwn ? undefined : node)
    if (turn === undefined) await this.#readAgain(job)
    else if (turn !== 'waits') unfinished.apply([turn])
    else if (isOwn) await steps.awaitPlace(job, most ?? 0)
    return turn
  }

  /** Corrects the copy of a row whose hint was lost, which would hold up its line. */
  async #readAgain({ id }: WorkbenchJob): Promise<void> {
    const since = performance.now()
    const rows = await this.#deps.store.some([id])
    if (rows.length === 0) this.#deps.unfinished.remove(id)
    this.#deps.unfinished.apply(rows, since)
  }

  async #explain(job: WorkbenchJob, lack: Lack, most: number | null): Promise<void> {
    const { steps, load } = this.#deps
    if (lack === 'limit') return steps.awaitPlace(job, most ?? 0)
    await steps.recordReason(job, roomSentence(lack, load.requestOf(job) ?? NO_ROOM), true, 'room')
  }

  /** Fails one child at a time, because the end of its parent may make room for the others. */
  async #endDeadlock(child: WorkbenchJob | undefined): Promise<void> {
    const { load, steps, unfinished } = this.#deps
    const job = child && load.isIdle() ? unfinished.get(child.id) : undefined
    this.#deadlockedSince = job && (this.#deadlockedSince ?? runningTime())
    if (job?.submittedAt !== null || runningTime() - (this.#deadlockedSince ?? 0) < DEADLOCK_MS)
      return
    this.#deadlockedSince = undefined
    await steps.fail(job, BLOCKED_BY_PARENTS)
  }
}
