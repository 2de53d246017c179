/** The progress of an installation: the current step in a few words, and 0 to 100 percent. */
export interface InstallProgress {
  readonly step: string
  readonly percent: number
}

export interface InstallStep {
  readonly title: string
  /** The measured duration on a small server, which determines the step's share of the progress. */
  readonly seconds: number
  /** Runs the step. It may report the completed fraction (0 to 1); otherwise the elapsed time is used. Throws if it fails. */
  run(tell: (fraction: number) => void): Promise<void>
}

/** How often to report progress that is estimated from the time, in ms. */
const TICK_MS = 500

/** Estimates the completed fraction of a step. It grows evenly up to 0.9, then ever more slowly, and never reaches 1. */
export function guessedFraction(elapsedMs: number, seconds: number): number {
  const time = elapsedMs / (seconds * 1000)
  return time < 0.9 ? time : 1 - 0.1 * Math.exp((0.9 - time) / 0.9)
}

/**
 * Returns the total progress in percent for this fraction of step `index`. The maximum is 99; only a completed
 * installation has 100.
 */
export function percentAt(
  steps: readonly Pick<InstallStep, 'seconds'>[],
  index: number,
  fraction: number,
): number {
  const total = steps.reduce((sum, step) => sum + step.seconds, 0)
  const before = steps.slice(0, index).reduce((sum, step) => sum + step.seconds, 0)
  const share = (steps[index]?.seconds ?? 0) * Math.min(1, Math.max(0, fraction))
  return Math.min(99, Math.floor((100 * (before + share)) / total))
}

/** Runs the steps one after the other. The reported progress never decreases. Rejects with the first error. */
export async function runInstallSteps(
  steps: readonly InstallStep[],
  report: (progress: InstallProgress) => void,
): Promise<void> {
  let highest = 0
  for (const [index, step] of steps.entries()) {
    const startedAt = performance.now()
    let reported: number | undefined
    const tell = () => {
      const fraction = reported ?? guessedFraction(performance.now() - startedAt, step.seconds)
      highest = Math.max(highest, percentAt(steps, index, fraction))
      report({ step: step.title, percent: highest })
    }
    tell()
    const timer = setInterval(tell, TICK_MS)
    try {
      await step.run((fraction) => {
        reported = fraction
        tell()
      })
    } finally {
      clearInterval(timer)
    }
  }
}
