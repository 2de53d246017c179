import { invalidRequest } from '../../service/plugin-error.ts'

/** Slurm refuses comments with more than 1,024 bytes. */
const MAX_BYTES = 1000
const MARK = /\batelier:[0-9a-z-]{1,40}:[0-9a-z]{1,20}/

/**
 * Returns the comment of a job. Atelier reads only its mark. The tags show in squeue what the job is for.
 * Throws a PluginError if the tags are too long.
 */
export function formatComment(mark: string, tags: readonly string[]): string {
  const comment = [mark, ...tags.map(encodeURIComponent)].join(' ')
  if (comment.length <= MAX_BYTES) return comment
  const message = `The tags of the job are too long for Slurm: they have ${comment.length} bytes, and the maximum is ${MAX_BYTES}.`
  throw invalidRequest(message)
}

/** Returns the mark in the comment of any job. Sites and users may add text to a comment, or replace it. */
export function markIn(comment: string): string | undefined {
  return MARK.exec(comment)?.[0]
}
