import type { Result } from '../report/result.ts'

/** What a class of one size has experienced. */
export interface HallMeasurements {
  readonly size: number
  /** From the first sign-in until all students have submitted a job. */
  readonly firstJobSeconds: number
  /** Until all signed-in students have submitted another job. */
  readonly secondJobSeconds: number
  readonly longestRequestSeconds: number
  /** Requests and jobs that have failed. */
  readonly errors: readonly string[]
}

/** Compares a large class with a small one. */
export function hallResult(small: HallMeasurements, large: HallMeasurements): Result {
  const errors = [...small.errors, ...large.errors]
  const perStudent = ({ firstJobSeconds, size }: HallMeasurements) => firstJobSeconds / size
  const title = `lecture-hall: ${small.size}, then ${large.size} students sign in for the first time and submit a job`
  return {
    benchmark: 'lecture-hall',
    title: [title, ...errors.slice(0, 3)].join('\n  '),
    unit: 'students',
    series: [],
    figures: [
      { name: 'errors', value: errors.length, unit: '' },
      {
        name: 'growth of the time per student',
        value: perStudent(large) / perStudent(small),
        unit: 'x',
      },
      {
        name: 'longest request',
        value: Math.max(small.longestRequestSeconds, large.longestRequestSeconds),
        unit: 's',
      },
    ],
    grids: [
      {
        title: 'Seconds until the last student has finished',
        columns: ['sign-in and first job', 'second job', 'longest request'],
        rows: [small, large].map((hall) => ({
          name: `${hall.size} students`,
          cells: [hall.firstJobSeconds, hall.secondJobSeconds, hall.longestRequestSeconds],
        })),
      },
    ],
  }
}
