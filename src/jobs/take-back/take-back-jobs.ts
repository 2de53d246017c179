import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import type { JobOrphans } from './job-orphans.ts'
import type { JobRuns } from '../reconcile/job-runs.ts'

/** How long jobs wait for nodes that have not checked, in ms. It is below the time after which a schedule misses a run. */
const PATIENCE_MS = 30_000
const ASK_EVERY_MS = 200

/** The incarnation of the database, which changes whenever it may have lost commits, and who has not checked it yet. */
export interface Checks {
  readonly incarnation: string
  /** The nodes that have checked an earlier incarnation, but not this one. */
  readonly behind: readonly { readonly name: string; readonly isLost: boolean }[]
}

/** Stores which nodes have compared the database with their Launcher. Every method throws DATABASE_UNAVAILABLE. */
export interface CheckStore {
  checks(): Promise<Checks>
  /** Returns the nodes that have checked the incarnation of the database. */
  checked(): Promise<readonly string[]>
  /** Returns the incarnation of the database if this node has a row and has not checked the incarnation. */
  unchecked(node: string): Promise<string | undefined>
  markChecked(node: string, incarnation: string): Promise<void>
}

interface TakeBackJobsDeps {
  readonly node: string
  readonly checks: Pick<CheckStore, 'unchecked' | 'markChecked'>
  readonly runs: Pick<JobRuns, 'all'>
  readonly orphans: Pick<JobOrphans, 'check'>
  readonly reader: { readAll(): Promise<void> }
  /** The reconcilers of sessions, one for each Launcher cluster. */
  readonly reconcilers: readonly { readonly name: string; takeBack(): Promise<boolean> }[]
}

/**
 * Compares all jobs of the Launcher with their rows, also ended jobs, once for each incarnation of the database. The check
 * includes the node's sessions, because other nodes rely on it to stop waiting for them (`GiveUpSessions`).
 */
export class TakeBackJobs implements Task {
  readonly name = 'take-back-jobs'
  readonly period = 2000
  readonly #deps: TakeBackJobsDeps
  /** The parts of the check that are done, by incarnation and name. */
  #done = new Set<string>()

  constructor(deps: TakeBackJobsDeps) {
    this.#deps = deps
  }

  /** Checks what is not done yet. Throws DATABASE_UNAVAILABLE and LAUNCHER_UNAVAILABLE. */
  async run(): Promise<void> {
    const { node, checks, runs, orphans, reader, reconcilers } = this.#deps
    const incarnation = await checks.unchecked(node)
    if (incarnation === undefined) return
    let isComplete = true
    const once = async (part: string, check: () => Promise<boolean>) => {
      const key = `${incarnation}/${part}`
      if (this.#done.has(key) || (await check())) this.#done.add(key)
      else isComplete = false
    }
    for (const { cluster, list } of await runs.all()) {
      await once(`jobs/${cluster}`, async () => {
        const found = await list().catch(() => undefined)
        return found !== undefined && orphans.check(found)
      })
    }
    // Only a read shows which of the sessions in memory the database has forgotten.
    await once('read', () => reader.readAll().then(() => true))
    for (const each of reconcilers) await once(each.name, () => each.takeBack().catch(() => false))
    if (!isComplete) return
    await checks.markChecked(node, incarnation)
    this.#done = new Set()
  }
}

/**
 * Holds back what could run a job twice after the database has lost commits: the submission of a waiting job, the run of a
 * schedule, and a repeated request. The row may say that the job has not run, while the Launcher of any node knows better.
 */
export class TakeBackGate {
  readonly #deps: { readonly checks: Pick<CheckStore, 'checks'>; readonly log: Log }
  #closed: { readonly incarnation: string; readonly since: number } | undefined

  constructor(deps: { readonly checks: Pick<CheckStore, 'checks'>; readonly log: Log }) {
    this.#deps = deps
  }

  /** True once all nodes that are not lost have taken back their jobs, or after 30 s. Throws DATABASE_UNAVAILABLE. */
  async isOpen(): Promise<boolean> {
    const { incarnation, behind } = await this.#deps.checks.checks()
    const nodes = behind.filter(({ isLost }) => !isLost).map(({ name }) => name)
    if (nodes.length === 0) return true
    if (this.#closed?.incarnation !== incarnation) {
      this.#closed = { incarnation, since: performance.now() }
      this.#deps.log.info({ nodes }, 'new jobs wait until all nodes have checked the database')
    }
    return performance.now() - this.#closed.since > PATIENCE_MS
  }

  /** Waits until the gate is open, but for at most `ms`. Throws DATABASE_UNAVAILABLE. */
  async wait(ms: number): Promise<void> {
    const deadline = performance.now() + ms
    while (!(await this.isOpen()) && performance.now() < deadline) await delay(ASK_EVERY_MS)
  }

  /** Returns the nodes whose Launchers may know jobs that the database has forgotten. Throws DATABASE_UNAVAILABLE. */
  async behind(): Promise<readonly string[]> {
    return (await this.#deps.checks.checks()).behind.map(({ name }) => name)
  }
}
