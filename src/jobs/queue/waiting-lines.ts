import type { WorkbenchJob } from '../workbench-job.ts'

/** Waiting jobs that differ in nothing that decides when they start, oldest first. */
export type WaitingLine = readonly [WorkbenchJob, ...WorkbenchJob[]]

/**
 * Keeps the waiting jobs in lines, so that a decision costs as much for 10,000 jobs as for one. Only the first job of a
 * line has the reason why they wait.
 */
export class WaitingLines {
  readonly #lines = new Map<string, WorkbenchJob[]>()

  /** The arrays change with the jobs. */
  all(): readonly WaitingLine[] {
    return [...this.#lines.values()] as unknown as WaitingLine[]
  }

  lineOf(job: WorkbenchJob): WaitingLine | undefined {
    return this.#lines.get(lineKey(job)) as WaitingLine | undefined
  }

  add(job: WorkbenchJob): void {
    const line = this.#lines.get(lineKey(job))
    if (line === undefined) this.#lines.set(lineKey(job), [job])
    else line.splice(countOlder(line, job), 0, job)
  }

  /** Removes a job, which must be the object that was added. */
  delete(job: WorkbenchJob): void {
    const line = this.#lines.get(lineKey(job)) ?? []
    line.splice(countOlder(line, job), 1)
    if (line.length === 0) this.#lines.delete(lineKey(job))
  }
}

/** Returns how many jobs of a line were submitted before this job. */
export function countOlder(line: readonly WorkbenchJob[], job: WorkbenchJob): number {
  let [low, high] = [0, line.length]
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (isOlder(line[middle] ?? job, job)) low = middle + 1
    else high = middle
  }
  return low
}

function isOlder(a: WorkbenchJob, b: WorkbenchJob): boolean {
  const difference =
    a.createdAt.getTime() - b.createdAt.getTime() ||
    (a.sweepRow?.index ?? 0) - (b.sweepRow?.index ?? 0)
  return difference === 0 ? a.id < b.id : difference < 0
}

function lineKey(job: WorkbenchJob): string {
  const { user, node, failedOn, cluster, desired, options, limits, requestsLimits } = job
  const { imageDigest, parent, sweep, after, notBefore } = job
  const resources = [cluster, options, limits, requestsLimits, imageDigest, job.schedule === null]
  return JSON.stringify([user, node, failedOn, desired, resources, parent, sweep, after, notBefore])
}
