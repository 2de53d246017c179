import type { JobView } from '../../api/job-view.ts'
import { formatElapsed } from '../../../system/formats/format-duration.ts'
import { formatBytesOf, formatPeak, formatPercentOf } from '../../../system/formats/format-usage.ts'
import { shellQuote } from '../../../system/shell-quote.ts'

/** Returns the file or command with its arguments, quoted for a shell. */
export function formatCommandLine({
  script,
  command,
  args,
}: Pick<JobView, 'script' | 'command' | 'args'>): string {
  return [script ?? command ?? '', ...args].map(quoted).join(' ')
}

/** Describes the current or total usage of a job: `0.35 of 2 CPUs, 1.2 of 4 GiB memory`; null if unknown. */
export function usedWords(job: JobView): string | null {
  const { cpuPercent, memoryBytes, cpuSeconds, peakMemoryBytes, endedAt } = job
  const words =
    endedAt === null
      ? [
          cpuPercent === null
            ? null
            : formatPercentOf(cpuPercent, job.limits.cpus) +
              (job.limits.cpus === null ? ' CPU' : ''),
          memoryBytes === null
            ? null
            : `${formatBytesOf(memoryBytes, job.limits.memoryBytes)} memory`,
        ]
      : [
          cpuSeconds === null ? null : `${secondsWords(cpuSeconds)} CPU time`,
          // 0 means that the job was too short to measure.
          peakMemoryBytes === null || peakMemoryBytes === 0
            ? null
            : `peak memory ${formatPeak(peakMemoryBytes, job.isPeakExact)}`,
        ]
  const known = words.filter((each) => each !== null)
  return known.length === 0 ? null : known.join(', ')
}

function secondsWords(seconds: number): string {
  return seconds < 10 ? `${Number(seconds.toFixed(1))} s` : formatElapsed(seconds * 1000)
}

function quoted(word: string): string {
  return /^[\w@%+=:,./~-]+$/.test(word) ? word : shellQuote(word)
}
