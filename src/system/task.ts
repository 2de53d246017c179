import type { Log } from '../log.ts'

/**
 * A reconciler. It reads the current state itself, so it needs no input and can run at any time and
 * any number of times.
 */
export interface Task {
  readonly name: string
  /** Maximum time between two runs in ms; hints cause additional runs. */
  readonly period: number
  /** Does the pending work. The driver never runs it twice at the same time. */
  activate(signal: AbortSignal): Promise<void>
}

/** Statistics of a task since the start. */
interface TaskRecord {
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
export class TaskDriver {
  readonly #tasks = new Map<string, Running>()
  readonly #log: Log
  readonly #stopping = new AbortController()

  constructor({ tasks, log }: { tasks: readonly Task[]; log: Log }) {
    this.#log = log
    for (const task of tasks) {
      this.#tasks.set(task.name, {
        task,
        active: undefined,
        again: false,
        timer: undefined,
        runs: 0,
        failures: 0,
        succeededAt: performance.now(),
      })
    }
  }

  /** Runs every task now, and then regularly. */
  start(): void {
    for (const name of this.#tasks.keys()) this.hint(name)
  }

  /** Runs this task as soon as possible. */
  hint(name: string): void {
    const running = this.#tasks.get(name)
    if (running === undefined) throw new Error(`there is no task ${name}`)
    if (running.active) running.again = true
    else if (!this.#stopping.signal.aborted) running.active = this.#run(running)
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
    clearTimeout(running.timer)
    do {
      running.again = false
      running.runs += 1
      try {
        await running.task.activate(signal)
        running.succeededAt = performance.now()
      } catch (error) {
        running.failures += 1
        if (!signal.aborted) this.#log.warn({ err: error, task: running.task.name }, 'task failed')
      }
    } while (running.again && !signal.aborted)
    running.active = undefined
    if (signal.aborted) return
    running.timer = setTimeout(() => this.hint(running.task.name), running.task.period)
    running.timer.unref()
  }
}

interface Running {
  readonly task: Task
  active: Promise<void> | undefined
  again: boolean
  timer: NodeJS.Timeout | undefined
  runs: number
  failures: number
  /** By the monotonic clock. Before the first success, the time when the driver was created. */
  succeededAt: number
}
