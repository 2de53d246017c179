import { eventsOf, type History } from '../history.ts'
import type { Finding } from './facts.ts'

export const PIPELINE_ROWS = ['plain', 'flaky']
export const PIPELINE_RETRIES = 2

/** Each attempt runs at most once, nothing runs more often than allowed, and no step runs before its sweep has succeeded. */
export function checkPipelines(history: History): readonly Finding[] {
  const reports = eventsOf(history, 'pipeline')
  return reports.flatMap(({ at, job, pipeline: subject, row, says }, index) => {
    if (says !== 'began') return []
    const earlier = reports.slice(0, index).filter(({ pipeline }) => pipeline === subject)
    const finding = (text: string) => [{ at, subject, text }]
    if (earlier.some((report) => report.job === job)) return finding(`The job ${job} ran twice.`)
    const attempts = earlier.filter(
      (report) => report.row === row && report.says === 'began',
    ).length
    if (attempts > (row === 'step' ? 0 : PIPELINE_RETRIES))
      return finding(`Its ${row} job ran ${attempts + 1} times.`)
    const hasSucceeded = (name: string) =>
      earlier.some((report) => report.row === name && report.says === 'succeeded')
    return row !== 'step' || PIPELINE_ROWS.every(hasSucceeded)
      ? []
      : finding('Its step ran before its sweep had succeeded.')
  })
}
