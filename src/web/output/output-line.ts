/** The stream of a line; `mixed` has parts of both. */
export type LineType = 'stdout' | 'stderr' | 'mixed'

/** One line of output as the API returns it, with its escape sequences. */
interface OutputLine {
  readonly text: string
  readonly type: LineType
}

/** The size of the output; `complete` if no more will come. */
export interface OutputSize {
  readonly lines: number
  readonly bytes: number
  readonly complete: boolean
}

/** The response of `GET /jobs/{id}/lines`. */
export interface LinesResponse {
  readonly lines: readonly OutputLine[]
  /** The number of the first line, from 0. */
  readonly from: number
  readonly total: number
  readonly bytes: number
  readonly complete: boolean
}

/** Returns the newer of two sizes, which is the larger one because output only grows. */
export function grownSize(known: OutputSize | null, reported: OutputSize): OutputSize {
  if (known === null) return reported
  if (reported.bytes < known.bytes) return known
  const same =
    known.lines === reported.lines &&
    known.bytes === reported.bytes &&
    known.complete === reported.complete
  return same ? known : { ...reported, complete: reported.complete || known.complete }
}
