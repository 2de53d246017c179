import { formatCount } from '../../system/formats/format-count.ts'
import { jobOutcome, type JobOutcome } from '../job-outcome.ts'
import { withoutOutput } from '../job-sentences.ts'
import type { WorkbenchJob } from '../workbench-job.ts'

export type JobEnd = Pick<WorkbenchJob, 'state' | 'exitCode' | 'reason'>

/** Returns why an ended or lost job did not succeed; null if it did. The sentence has no output, so it may leave the server. */
export function describeFailure({ state, exitCode, reason }: JobEnd): string | null {
  if (state === 'Finished' && exitCode === 0) return null
  // Such a reason may quote what the user's startup files have printed.
  if (state === 'Failed') return 'It could not start or continue. Its page says why.'
  return withoutOutput(reason) ?? `Its state is ${state}.`
}

const ENDS: Partial<Record<JobOutcome, string>> = {
  Stopped: 'was stopped',
  Killed: 'was killed',
  Canceled: 'was canceled',
}

/** Describes the end of a job for mail and chat. Warnings are lines of its output, so they are only counted. */
export function jobReport(job: JobEnd & Pick<WorkbenchJob, 'name' | 'warnings' | 'desired'>): {
  readonly title: string
  readonly text: string
} {
  const failure = describeFailure(job)
  const title = `Job “${job.name}” ${failure === null ? 'succeeded' : (ENDS[jobOutcome(job)] ?? 'failed')}`
  const warnings = job.warnings?.length
    ? `It has ${formatCount(job.warnings.length, 'warning')}.`
    : null
  return { title, text: [`${title}.`, failure, warnings].filter((each) => each !== null).join(' ') }
}
