import { join } from 'node:path'

export interface OutputFiles {
  readonly directory: string
  /** The bytes of all streams, in order of arrival. */
  readonly output: string
  /** The offsets at which streams begin: STREAM_RECORD. */
  readonly streams: string
  /** The offsets of some lines: LINE_RECORD. */
  readonly lines: string
  /** The resource use over time: USAGE_RECORD. */
  readonly usage: string
}

const ID = /^[A-Za-z0-9_-]{3,64}$/

/** True for a valid job id, which is also a safe file name. */
export function isJobId(id: string): boolean {
  return ID.test(id)
}

/**
 * Returns the paths of a job's files below `root`. Throws for an invalid id, which could lead
 * outside.
 */
export function outputFiles(root: string, id: string): OutputFiles {
  if (!isJobId(id)) throw new Error('not a valid job id')
  const directory = join(root, id.slice(0, 2), id)
  return {
    directory,
    output: join(directory, 'output'),
    streams: join(directory, 'streams'),
    lines: join(directory, 'lines'),
    usage: join(directory, 'usage'),
  }
}
