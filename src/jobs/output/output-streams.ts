import type { JobOutput } from '../../launcher/service/job.ts'

/**
 * The streams of a job's output: those of the Launcher, `notice` for messages from Atelier, `break`
 * for the line ends that Atelier adds between two streams, and the ends of the Launcher's streams
 * after a gap. Their positions in this list are stored on disk, so never reorder them.
 */
export const OUTPUT_STREAMS = [
  'stdout',
  'stderr',
  'mixed',
  'notice',
  'break',
  'stdout-end',
  'stderr-end',
  'mixed-end',
] as const

export type OutputStreamName = (typeof OUTPUT_STREAMS)[number]

/** The stream type that clients see. */
export type OutputType = JobOutput['type']

/** A number of bytes per stream. */
export type StreamBytes = Readonly<Record<OutputStreamName, number>>

/** Zero bytes of every stream. */
export const NO_BYTES: StreamBytes = {
  stdout: 0,
  stderr: 0,
  mixed: 0,
  notice: 0,
  break: 0,
  'stdout-end': 0,
  'stderr-end': 0,
  'mixed-end': 0,
}

export function outputType(stream: OutputStreamName): OutputType {
  if (stream === 'stdout' || stream === 'stdout-end') return 'stdout'
  return stream === 'stderr' || stream === 'stderr-end' ? 'stderr' : 'mixed'
}
