import type { Job, JobSpec } from './service/job.ts'

/** The field of a job's metadata that contains the copy. */
const FIELD = 'atelierRow'
/** The maximum length of a sealed copy. Plugins accept 64 KiB of metadata. */
const MAX_LENGTH = 60_000
const KEY_TAG = 'key:'

/** Encrypts and authenticates text with a key that only nodes have. */
export interface Seal {
  seal(text: string): Promise<string>
  /** Returns undefined if the text was not sealed with this key. */
  open(sealed: string): Promise<string | undefined>
}

/** The content of a sealed copy: a row, and the submission to which it belongs. */
interface Copy<Row> {
  readonly key: string
  readonly user: string
  readonly row: Row
}

/**
 * Stores a copy of a row in the metadata of its Launcher job, so that a node can write the row again. The copy is sealed,
 * because it may contain secrets, and because batch systems keep the metadata in the user's home.
 */
export class RowCopies<Row> {
  readonly #seal: Seal

  constructor({ seal }: { readonly seal: Seal }) {
    this.#seal = seal
  }

  /** Adds the copy to the submission with this key. A job whose row is too large runs without a copy. */
  async attach(spec: JobSpec, key: string, row: Row): Promise<JobSpec> {
    const copy: Copy<Row> = { key, user: spec.user, row }
    const sealed = await this.#seal.seal(JSON.stringify(copy))
    if (sealed.length > MAX_LENGTH) return spec
    return { ...spec, metadata: { ...spec.metadata, [FIELD]: sealed } }
  }

  /** Returns the row of a job; undefined unless a node has sealed it for the job's own user and for this key. */
  async read(job: Job, key: string): Promise<Row | undefined> {
    const sealed: unknown = Reflect.get(job.metadata ?? {}, FIELD)
    if (typeof sealed !== 'string' || submissionKey(job) !== key) return undefined
    const text = await this.#seal.open(sealed)
    if (text === undefined) return undefined
    // Only a node can have written it.
    const copy = JSON.parse(text) as Copy<Row>
    return copy.key === key && copy.user === job.user ? copy.row : undefined
  }
}

/** Returns the key with which a job was submitted. Unlike the other tags, users cannot change it. */
export function submissionKey({ tags }: Pick<Job, 'tags'>): string | undefined {
  return tags.find((tag) => tag.startsWith(KEY_TAG))?.slice(KEY_TAG.length)
}
