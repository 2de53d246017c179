import type { Figure } from '../report/result.ts'
import { median, percentile } from '../report/statistics.ts'

/** The start times of a job and of a command without the Launcher in the same round, in milliseconds. */
export interface JobStart {
  /** From the submission until the Launcher reports that the job is Running. */
  readonly running: number
  /** From the submission until the command of the job starts. */
  readonly began: number
  /** From the call that starts the command in a login shell, without the Launcher, until the command starts. */
  readonly bare: number
}

/** Calculates the figures. The overhead of the Launcher is the difference between the two starts of a round. */
export function jobStartFigures(starts: readonly JobStart[]): readonly Figure[] {
  const both = (name: string, values: readonly number[]) =>
    [50, 99].map((percent) => ({
      name: `${name}, p${percent}`,
      value: percentile(values, percent),
      unit: 'ms',
    }))
  return [
    ...both(
      'Running later than a bare command runs',
      starts.map(({ running, bare }) => running - bare),
    ),
    ...both(
      '  submit until the Launcher says Running',
      starts.map(({ running }) => running),
    ),
    ...both(
      "  submit until the job's command runs",
      starts.map(({ began }) => began),
    ),
    ...both(
      '  a bare setpriv, login shell and the command',
      starts.map(({ bare }) => bare),
    ),
    {
      name: "the job's command compared with the bare one",
      value: median(starts.map(({ began, bare }) => began / bare)),
      unit: 'x',
    },
  ]
}
