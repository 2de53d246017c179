// A program that alternates between its two outputs would cost a message for each line, in every process on the way. So our own
// plugins may join such pieces into one text, with the lengths of its parts.
import type { JobOutput } from './job.ts'

export interface JoinedOutput extends Pick<JobOutput, 'type' | 'output'> {
  /** The lengths of the parts. The first has `type`, and each further one belongs to the other output. */
  readonly parts?: readonly number[] | undefined
}

/** Returns the pieces of a message in their order. */
export function splitOutput({ type, output, parts }: JoinedOutput): readonly JobOutput[] {
  if (parts === undefined) return [{ type, output }]
  const types = [type, type === 'stdout' ? 'stderr' : 'stdout'] as const
  let end = 0
  return parts.map((length, index) => ({
    type: types[index % 2] ?? type,
    output: output.slice(end, (end += length)),
    ...(index < parts.length - 1 && { hasMore: true }),
  }))
}
