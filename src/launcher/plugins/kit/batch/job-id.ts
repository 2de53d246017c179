import { createHash } from 'node:crypto'
import { customAlphabet } from 'nanoid'
import type { SubmittedJob } from '../../../service/plugin-requests.ts'

const ALPHABET = '0123456789abcdefghijklmnopqrstuvwxyz'
const LENGTH = 16

const randomPart = customAlphabet(ALPHABET, LENGTH)

export const newAttempt = customAlphabet(ALPHABET, 10)

/** The prefix of the tag with which the Launcher marks all attempts of one submission. */
const KEY = 'key:'

/**
 * Returns the id of a new job. It begins with the uid, so that every Launcher finds the job's home. A repeated submission has
 * the same id on all Launchers.
 */
export function newJobId(uid: number, { user, tags }: Pick<SubmittedJob, 'user' | 'tags'>): string {
  const key = tags.find((tag) => tag.startsWith(KEY))
  return `${uid.toString(36)}-${key === undefined ? randomPart() : hashed(`${user}\0${key}`)}`
}

/** Returns false if the tags have the key of another submission than that of the job with this id. */
export function fitsKey(id: string, job: Pick<SubmittedJob, 'user' | 'tags'>): boolean {
  return !job.tags.some((tag) => tag.startsWith(KEY)) || newJobId(parseUid(id) ?? 0, job) === id
}

/** Returns the uid in a job's id, or undefined if the id is not one of ours. */
export function parseUid(id: string): number | undefined {
  const [, uid] = /^([0-9a-z]{1,7})-[0-9a-z]{16}$/.exec(id) ?? []
  return uid === undefined ? undefined : Number.parseInt(uid, 36)
}

function hashed(text: string): string {
  const bytes = createHash('sha256').update(text).digest().subarray(0, LENGTH)
  return [...bytes].map((byte) => ALPHABET[byte % ALPHABET.length]).join('')
}

/** Returns the word by which a search finds one attempt to submit a job. */
export function markOf({ id, attempt }: { readonly id: string; readonly attempt: string }): string {
  return `atelier:${id}:${attempt}`
}

export function parseJobId(mark: string): string | undefined {
  return mark.split(':')[1]
}
