import { createHash } from 'node:crypto'
import { z } from 'zod'
import { tryJson } from '../system/fallbacks.ts'
import { answersSchema } from './answers.ts'
import { PATHS } from './paths.ts'

const recordSchema = z.object({
  answers: answersSchema,
  origin: z.enum(['new', 'join', 'restore']),
  /** `inputs` is the hash of the answers with which the step was planned. */
  steps: z.record(
    z.string(),
    z.object({ inputs: z.string(), isBegun: z.boolean(), isDone: z.boolean() }),
  ),
  /** The hashes of all contents that setup has given each file, oldest first. */
  files: z.record(z.string(), z.array(z.string())),
})

/** What setup has done on a server. With it, a later run continues, and recognises its own files. */
export type SetupRecord = z.infer<typeof recordSchema>

export function parseRecord(content: Buffer | undefined): SetupRecord | undefined {
  if (content === undefined) return undefined
  const { data } = recordSchema.safeParse(tryJson(content.toString()))
  if (data !== undefined) return data
  throw new Error(`${PATHS.record} is damaged, or comes from a newer version of Atelier.`)
}

export function hash(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex')
}

/** Returns the hash of a step's inputs. It does not depend on the order of keys, which a stored answer may change. */
export function hashInputs(inputs: unknown): string {
  const sortKeys = (_key: string, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : value
  return hash(JSON.stringify(inputs ?? null, sortKeys))
}
