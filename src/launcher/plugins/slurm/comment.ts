import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'

/** What the comment of a Slurm job says about one of our jobs. */
export interface JobComment {
  readonly id: string
  /** The attempt to submit the job. Only one attempt runs. */
  readonly attempt: string
  readonly tags: readonly string[]
}

/** Slurm refuses comments with more than 1,024 bytes. */
const MAX_BYTES = 1000
const COMMENT = /^atelier:([0-9a-z-]{1,40}):([0-9a-z]{1,20})(?: (.*))?$/

/** Returns the comment by which every Launcher finds a job in Slurm. Throws a PluginError if the tags are too long. */
export function commentOf({ id, attempt, tags }: JobComment): string {
  const comment = [`atelier:${id}:${attempt}`, ...tags.map(encodeURIComponent)].join(' ')
  if (comment.length <= MAX_BYTES) return comment
  const message = `The tags of the job are too long for Slurm: they have ${comment.length} bytes, and the maximum is ${MAX_BYTES}.`
  throw new PluginError(PLUGIN_ERROR.invalidRequest, message)
}

/** Reads the comment of any Slurm job. Returns undefined if the job is not one of ours. */
export function parseComment(comment: string): JobComment | undefined {
  const [, id, attempt, tags = ''] = COMMENT.exec(comment) ?? []
  if (id === undefined || attempt === undefined) return undefined
  try {
    const words = tags.split(' ').filter((word) => word !== '')
    return { id, attempt, tags: words.map(decodeURIComponent) }
  } catch {
    return undefined
  }
}
