import { isFinalJob } from '../../../src/jobs/workbench-job.ts'
import { type Event, eventsOf, type History } from '../history.ts'
import {
  changesOf,
  couldNotStart,
  diedWithServer,
  faultsOf,
  type Finding,
  isAcknowledged,
  jobRunsOf,
  mayBeLost,
  metDeadline,
  wasHit,
} from './facts.ts'

/** Returns the output of site/job.sh. Every tenth line goes to standard error. */
export function outputOf(mark: string, lines: number): string {
  return Array.from({ length: lines }, (_, index) => {
    const stream = index % 10 === 9 ? 'err' : 'out'
    return `${mark} ${stream} ${String(index).padStart(60, '0')}\n`
  }).join('')
}

/** Every acknowledged job ran exactly once, or is Lost with its server, and its output is whole. */
export function checkJobs(history: History): readonly Finding[] {
  const submissions = changesOf(history, 'submit')
  const judges = [countRuns(history), checkEnd(history)]
  return submissions
    .filter(isAcknowledged)
    .flatMap((submission) => judges.flatMap((judge) => judge(submission)))
}

/** Judges a job by its processes. */
function countRuns(history: History) {
  const faults = faultsOf(history)
  const allRuns = jobRunsOf(history)
  const submissions = changesOf(history, 'submit')
  const stops = changesOf(history, 'stop-job')
  return ({ target: mark }: Event<'change'>): readonly Finding[] => {
    const runs = allRuns.filter((run) => run.mark === mark)
    // If a failover loses the key of a request without an answer, the repeated request submits a second job.
    const forgotten = submissions.filter(
      (each) => each.target === mark && !isAcknowledged(each) && mayBeLost(faults, each),
    )
    const again = runs[1 + forgotten.length]
    if (again !== undefined) {
      const servers = runs.map(({ server }) => server).join(', ')
      return [{ at: again.began, subject: mark, text: `It ran ${runs.length} times: ${servers}.` }]
    }
    return runs
      .filter((run) => run.ended < Infinity && !run.isDone && !diedWithServer(faults, run))
      .filter((run) => !metDeadline(history, run.server, run))
      .filter((run) => !stops.some(({ target, began }) => target === mark && began < run.ended))
      .map(({ ended, pid }) => ({
        at: ended,
        subject: mark,
        text: `Its process (pid ${pid}) was ended without a cause.`,
      }))
  }
}

/** Judges a job by what its user read. The rule of changes reports a job that is missing. */
function checkEnd(history: History) {
  const faults = faultsOf(history)
  const allRuns = jobRunsOf(history)
  const allReads = eventsOf(history, 'job-read')
  const stops = changesOf(history, 'stop-job')
  const isOver = history.some(({ type }) => type === 'leftovers')
  return ({ target: mark, lines = 0, began }: Event<'change'>): readonly Finding[] => {
    const reads = allReads.filter((read) => read.mark === mark)
    const runs = allRuns.filter((run) => run.mark === mark)
    const isStopped = stops.some(({ target }) => target === mark)
    // Any read counts, because a deadline can stop the job between the requests for its state and its output.
    const endedForMaintenance = reads.some(({ job }) => /for maintenance/.test(job?.reason ?? ''))
    const whole = outputOf(mark, lines)
    const problemOf = (read: Event<'job-read'>): string | undefined => {
      const { at, job } = read
      if (job === undefined) return undefined
      const isDrained = endedForMaintenance && metDeadline(history, job.node, { began, ended: at })
      // Shells report a signal, and Atelier why a job cannot start.
      const hasMessages = isStopped || isDrained || runs.length === 0
      const output = hasMessages ? read.output?.replaceAll(/^(?!job-).*\n/gm, '') : read.output
      const wrong = firstDifference(output ?? '', whole)
      if (wrong !== undefined) return `Its output has a gap, a repetition or other text: ${wrong}`
      if (!isFinalJob(job.state)) {
        return isOver && read === reads.at(-1) ? `It stayed ${job.state}.` : undefined
      }
      const span = { began, ended: at }
      const isSuccess = job.state === 'Finished' && job.exitCode === 0
      if (isSuccess && !runs.some(({ isDone }) => isDone)) return 'It is Finished, but never ran.'
      if (isSuccess && output !== undefined && output.length < whole.length) {
        return `Its output has only ${output.length} of ${whole.length} bytes.`
      }
      const hasCause =
        isStopped ||
        isDrained ||
        wasHit(faults, 'kill-server', job.node, span) ||
        (runs.length === 0 && couldNotStart(faults, job, span))
      if (isSuccess || hasCause) return undefined
      return `It is ${job.state} (${job.exitCode}) after ${runs.length} runs, without a cause: ${job.reason}`
    }
    return reads
      .flatMap((read) => {
        const text = problemOf(read)
        return text === undefined ? [] : [{ at: read.at, subject: mark, text }]
      })
      .slice(0, 1)
  }
}

/** Returns the first line with which a stream of `output` is no beginning of that stream of `whole`. */
function firstDifference(output: string, whole: string): string | undefined {
  const expected = { out: linesOf(whole, 'out'), err: linesOf(whole, 'err') }
  const lines = output.split('\n')
  // The last line may be incomplete.
  const rest = lines.pop() ?? ''
  const wrong = lines.find((line) => line !== expected[streamOf(line)].shift())
  const isNext = [...expected.out, ...expected.err, ''].some((line) => line.startsWith(rest))
  return wrong ?? (isNext ? undefined : rest)
}

function linesOf(text: string, stream: 'out' | 'err'): string[] {
  return text.split('\n').filter((line) => line !== '' && streamOf(line) === stream)
}

function streamOf(line: string): 'out' | 'err' {
  return line.includes(' err ') ? 'err' : 'out'
}
