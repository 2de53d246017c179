import { setMaxListeners } from 'node:events'
import type { Log } from '../log.ts'

/** With hints about more subjects than this, one complete run is cheaper. */
const MAX_SUBJECTS = 32

/** The tasks that other code may ask to run early. The sessions of each external cluster have their own reconciler. */
export type HintedTask =
  | 'deliver-mail'
  | 'deliver-webhooks'
  | 'lose-nodes'
  | 'note-usage'
  | 'prune-audit'
  | 'publish-results'
  | 'read-locations'
  | 'reconcile-apps'
  | 'reconcile-jobs'
  | 'reconcile-sessions'
  | `reconcile-sessions-${string}`
  | 'reconcile-teams'
  | 'renew-lease'
  | 'run-schedules'
  | 'store-audit'
  | 'sync-images'
  | 'tell-launcher'

/**
 * A reconciler. It reads the current state itself, so it needs no input and can run at any time and
 * any number of times.
 */
export interface Task {
  readonly name: string
  /** Maximum time between two complete runs in ms; hints cause additional runs. */
  readonly period: number
  /**
   * Does the pending work. The driver never runs it twice at the same time. If all hints have named their subjects, such
   * as sessions, the run may leave out all others. Otherwise each change would cost as much as all of them.
   */
  run(signal: AbortSignal, subjects?: ReadonlySet<string>): Promise<void>
}

export interface TaskRecord {
  readonly name: string
  readonly runs: number
  readonly failures: number
  /** By how many ms the last successful run is overdue; 0 if it is on time. */
  readonly late: number
}

/**
 * Runs tasks on hints and by timer. A task never runs twice at the same time; a hint during a run
 * causes one more run.
 */
export class TaskDriver<Name extends string = string> {
  readonly #tasks = new Map<string, Running>()
  readonly #log: Log
  readonly #stopping = new AbortController()

  constructor({ tasks, log }: { tasks: readonly Task[]; log: Log }) {
    this.#log = log
    // A task may wait for many sessions at once.
    setMaxListeners(0, this.#stopping.signal)
    for (const task of tasks) {
      this.#tasks.set(task.name, {
        task,
        active: undefined,
        pending: undefined,
        timer: undefined,
        runs: 0,
        failures: 0,
        succeededAt: performance.now(),
      })
    }
  }

  /** Runs every task now, and then regularly. */
  start(): void {
    for (const name of this.#tasks.keys()) this.#request(name)
  }

  /** Runs this task as soon as possible, at least for `subject` if there is one. */
  hint(name: Name, subject?: string): void {
    this.#request(name, subject)
  }

  #request(name: string, subject?: string): void {
    const running = this.#tasks.get(name)
    if (running === undefined) throw new Error(`there is no task ${name}`)
    if (this.#stopping.signal.aborted) return
    const { pending = new Set<string>() } = running
    const isAll = subject === undefined || pending === 'all' || pending.size >= MAX_SUBJECTS
    running.pending = isAll ? 'all' : pending.add(subject)
    if (running.active !== undefined) return
    // Marks the task first, because it may hint itself before `#run` returns.
    running.active = Promise.resolve()
    running.active = this.#run(running)
  }

  /** Returns the statistics of all tasks. */
  records(): readonly TaskRecord[] {
    const now = performance.now()
    return [...this.#tasks.values()].map(({ task, runs, failures, succeededAt }) => ({
      name: task.name,
      runs,
      failures,
      late: Math.max(0, now - succeededAt - task.period),
    }))
  }

  /** Starts no more runs, cancels current ones, and resolves when they have ended. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    for (const { timer } of this.#tasks.values()) clearTimeout(timer)
    for (const { active } of this.#tasks.values()) await active
  }

  async #run(running: Running): Promise<void> {
    const { signal } = this.#stopping
    while (running.pending !== undefined && !signal.aborted) {
      const subjects = running.pending === 'all' ? undefined : running.pending
      running.pending = undefined
      running.runs += 1
      if (subjects === undefined) clearTimeout(running.timer)
      try {
        await running.task.run(signal, subjects)
        if (subjects === undefined) running.succeededAt = performance.now()
      } catch (error) {
        running.failures += 1
        if (!signal.aborted) this.#log.warn({ err: error, task: running.task.name }, 'task failed')
      }
      if (subjects !== undefined || signal.aborted) continue
      running.timer = setTimeout(
        () => this.#request(running.task.name),
        running.task.period,
      ).unref()
    }
    running.active = undefined
  }
}

interface Running {
  readonly task: Task
  active: Promise<void> | undefined
  /** What the hints since the beginning of the last run are about. */
  pending: 'all' | Set<string> | undefined
  timer: NodeJS.Timeout | undefined
  runs: number
  failures: number
  /** By the monotonic clock. Before the first success, the time when the driver was created. */
  succeededAt: number
}
